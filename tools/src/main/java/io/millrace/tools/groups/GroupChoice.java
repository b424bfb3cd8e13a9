package io.millrace.tools.groups;

import io.millrace.client.Admin;
import io.millrace.client.GroupDescription;
import io.millrace.client.GroupListing;
import io.millrace.client.GroupListings;
import io.millrace.client.GroupType;
import io.millrace.client.MillraceException;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The groups that a command works on. */
public final class GroupChoice {

  @Parameters(
      arity = "0..*",
      hideParamSyntax = true,
      paramLabel = "GROUP...",
      description = "Group ids.")
  private List<String> arguments = new ArrayList<>();

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description = "Group id, as in Kafka's tools. Can be repeated.")
  private List<String> options = new ArrayList<>();

  @Option(names = "--all-groups", description = "All consumer groups.")
  private boolean all;

  private boolean isComplete = true;

  /** The given group ids, each once; empty with {@code --all-groups}. */
  List<String> names() {
    Set<String> names = new LinkedHashSet<>(arguments);
    names.addAll(options);
    return List.copyOf(names);
  }

  boolean all() {
    return all;
  }

  /**
   * @throws CommandFailure unless there are either group ids or {@code --all-groups}
   */
  void check() {
    List<String> names = names();
    if (all == !names.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          all
              ? "--all-groups cannot be combined with group ids"
              : "no group given; use a group id or --all-groups",
          "To see all groups: millrace groups list");
    }
    isComplete = true;
    for (String name : names) {
      if (name.isEmpty()) {
        throw new CommandFailure(ExitCode.USAGE, "the group id is empty", null);
      }
    }
  }

  /** The ids of the chosen groups. Warns about brokers that did not answer. */
  List<String> resolve(Admin admin, ClusterOptions cluster, Console console) {
    check();
    if (!all) {
      return names();
    }
    GroupListings listings = cluster.await(admin.listGroups());
    warn(listings, console);
    isComplete &= listings.isComplete();
    return listings.groups().stream()
        .filter(GroupChoice::isOfConsumers)
        .map(GroupListing::groupId)
        .toList();
  }

  /**
   * Consumers and Kafka Streams programs commit offsets. Others, such as Kafka Connect workers, do
   * not.
   */
  static boolean isOfConsumers(GroupListing group) {
    boolean isOfType =
        group.type() == GroupType.CLASSIC
            || group.type() == GroupType.CONSUMER
            || group.type() == GroupType.UNKNOWN;
    return group.type() == GroupType.STREAMS
        || (isOfType
            && (group.protocolType().isEmpty() || group.protocolType().equals("consumer")));
  }

  /** Reports missing groups on standard error, so that the output stays a plain list. */
  public static void warn(GroupListings listings, Console console) {
    listings
        .unanswered()
        .forEach(
            (broker, reason) ->
                console
                    .err()
                    .println(
                        "millrace: broker "
                            + broker
                            + " did not answer, so its groups are missing: "
                            + reason.getMessage()));
    if (!listings.leaderless().isEmpty()) {
      console
          .err()
          .println(
              "millrace: "
                  + GroupText.count(listings.leaderless().size(), "partition")
                  + " of __consumer_offsets "
                  + (listings.leaderless().size() == 1 ? "has" : "have")
                  + " no leader, so some groups are missing: "
                  + listings.leaderless());
    }
  }

  /** The group, or empty if it does not exist. Throws other failures. */
  public static Optional<GroupDescription> find(
      Map<String, CompletableFuture<GroupDescription>> described,
      String group,
      ClusterOptions cluster) {
    try {
      return Optional.of(cluster.await(described.get(group)));
    } catch (MillraceException e) {
      if (e.error() == ErrorCode.GROUP_ID_NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * The answer for one group. If there is none, reports the reason on standard error, so that the
   * other groups are still shown. If it is the only group, throws the failure.
   */
  <T> Optional<T> findOrSay(
      Map<String, CompletableFuture<T>> answers,
      String group,
      ClusterOptions cluster,
      Console console) {
    try {
      return Optional.of(cluster.await(answers.get(group)));
    } catch (MillraceException | CommandFailure e) {
      boolean isUnknown =
          e instanceof MillraceException failure && failure.error() == ErrorCode.GROUP_ID_NOT_FOUND;
      if (isUnknown && all) {
        return Optional.empty(); // deleted after it was listed
      }
      isComplete = false;
      if (isUnknown) {
        sayUnknown(group, cluster, console);
      } else if (answers.size() == 1) {
        throw e;
      } else {
        console.err().println("millrace: group '" + group + "' is missing: " + e.getMessage());
      }
      return Optional.empty();
    }
  }

  /** Whether there was an answer for every broker and group. */
  boolean isComplete() {
    return isComplete;
  }

  /** Reports that there are no groups, if all brokers have answered. */
  int sayNone(Console console) {
    if (isComplete) {
      console.say("No groups.");
    }
    return isComplete ? ExitCode.OK : ExitCode.FAILED;
  }

  /** Reports that a group does not exist. */
  static void sayUnknown(String group, ClusterOptions cluster, Console console) {
    console.err().println("millrace: group '" + group + "' does not exist");
    console.err().println("  " + NameKind.GROUP.hint(cluster, group));
  }
}

package io.millrace.tools.groups;

import io.millrace.client.Admin;
import io.millrace.client.GroupDescription;
import io.millrace.client.MillraceException;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Confirmation;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace groups delete}. */
@Command(
    name = "delete",
    aliases = "rm",
    description =
        "Deletes groups and their committed offsets. This cannot be undone. The groups must have no members.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace groups delete billing",
      "  millrace groups delete billing reports",
      "",
      "To save the offsets first:",
      "  millrace groups reset-offsets billing --all-topics --to-current --export > billing.csv"
    })
final class GroupsDeleteCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private Confirmation confirmation;
  @Mixin private GroupChoice choice;

  private boolean isAnyRefused;

  @Override
  public Integer call() {
    choice.check();
    try (Admin admin = cluster.admin()) {
      List<String> names = choice.resolve(admin, cluster, console);
      if (names.isEmpty()) {
        return choice.sayNone(console);
      }
      if (confirmation.stops(console, () -> preview(admin, names))) {
        return choice.isComplete() && !isAnyRefused ? ExitCode.OK : ExitCode.FAILED;
      }
      Map<String, CompletableFuture<Void>> answers = admin.deleteGroups(names);
      boolean isDone = choice.isComplete();
      for (String name : names) {
        isDone &= report(admin, name, answers.get(name));
      }
      return isDone ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  /** Lists groups with members too, because those may leave before the deletion. */
  private List<String> preview(Admin admin, List<String> names) {
    List<String> changes = new ArrayList<>();
    var descriptions = admin.describeGroups(names);
    for (String name : names) {
      GroupDescription group = GroupChoice.find(descriptions, name, cluster).orElse(null);
      isAnyRefused |= group == null || !group.members().isEmpty();
      if (group != null) {
        changes.add(
            "delete group "
                + name
                + " and its offsets for good"
                + (group.members().isEmpty() ? "" : ", but only once it has no members"));
      } else if (confirmation.isDryRun()) {
        GroupChoice.sayUnknown(name, cluster, console);
      }
    }
    return changes;
  }

  private boolean report(Admin admin, String group, @Nullable CompletableFuture<Void> answer) {
    try {
      cluster.await(answer == null ? null : answer.thenApply(done -> true));
      print(group, null);
      return true;
    } catch (MillraceException e) {
      if (e.error() == ErrorCode.GROUP_ID_NOT_FOUND) {
        print(group, GroupFailures.text(e));
        if (!console.json()) {
          GroupChoice.sayUnknown(group, cluster, console);
        }
      } else {
        String reason =
            e.error() == ErrorCode.NON_EMPTY_GROUP ? inUse(admin, group) : GroupFailures.text(e);
        print(group, reason);
        console.err().println("millrace: group '" + group + "' is not deleted: " + reason);
      }
      return false;
    }
  }

  private String inUse(Admin admin, String group) {
    GroupDescription members =
        GroupChoice.find(admin.describeGroups(List.of(group)), group, cluster).orElse(null);
    return members == null || members.members().isEmpty()
        ? "it had members a moment ago; try again"
        : "it has "
            + GroupText.count(members.members().size(), "member")
            + "; stop them first: "
            + GroupText.members(members);
  }

  private void print(String group, @Nullable String failure) {
    if (console.json()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("group", group);
      json.put("deleted", failure == null);
      json.put("failure", failure);
      console.printJson(json);
    } else if (failure == null) {
      console.say("Deleted group " + group + ".");
    }
  }
}

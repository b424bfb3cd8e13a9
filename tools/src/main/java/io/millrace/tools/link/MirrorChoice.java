package io.millrace.tools.link;

import io.millrace.client.Admin;
import io.millrace.client.LinkDescription;
import io.millrace.client.LinkDescription.Note.Kind;
import io.millrace.client.MillraceException;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A link, or some of its topics. */
final class MirrorChoice {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  @Parameters(paramLabel = "NAME", description = "Name of the link.")
  private String link = "";

  @Option(
      names = {"--topics", "--topic"},
      paramLabel = "TOPIC[,...]",
      description = "Only these topics. Default: the whole link.")
  private List<String> lists = new ArrayList<>();

  String link() {
    return link;
  }

  /** Empty for the whole link. Empty names stay, so that an unset variable cannot select it. */
  List<String> topics() {
    return lists.stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .map(String::strip)
        .distinct()
        .toList();
  }

  /** Describes the link with only the chosen topics. */
  LinkDescription describe(ClusterOptions cluster, Admin admin) {
    return narrow(cluster.await(admin.describeLink(link)));
  }

  /** The same, but waits for the first comparison of a new coordinator, up to the timeout. */
  LinkDescription describeCompared(ClusterOptions cluster, Admin admin) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(cluster.timeoutMs());
    LinkDescription found = describe(cluster, admin);
    while (found.has(Kind.NOT_COMPARED, List.of()) && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(PAUSE_NANOS);
      found = describe(cluster, admin);
    }
    return found;
  }

  /** A promotion refuses the mirrors of excluded topics, so its preview must refuse them too. */
  void requireIncluded(LinkDescription description) {
    for (String name : topics()) {
      if (isExcluded(description, name)) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "link " + link + " leaves out topic " + name,
            "Include it first with 'millrace link alter " + link + " --topics'.");
      }
    }
  }

  private static boolean isExcluded(LinkDescription link, String name) {
    return link.topics().stream().noneMatch(topic -> topic.name().equals(name))
        && link.has(Kind.EXCLUDED, List.of(name));
  }

  LinkDescription narrow(LinkDescription whole) {
    if (lists.isEmpty()) {
      return whole;
    }
    return new LinkDescription(
        whole.settings(),
        whole.sourceClusterId(),
        whole.active(),
        topics().stream()
            .filter(name -> !isExcluded(whole, name))
            .map(name -> find(whole, name))
            .toList(),
        whole.groups(),
        whole.groupSyncAgeMs(),
        whole.problems(),
        whole.warnings(),
        whole.notes());
  }

  private LinkDescription.Topic find(LinkDescription whole, String name) {
    return whole.topics().stream()
        .filter(topic -> topic.name().equals(name))
        .findAny()
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.FAILED,
                    "link " + link + " has no topic '" + name + "'",
                    NameKind.didYouMean(
                            whole.topics().stream().map(LinkDescription.Topic::name).toList(), name)
                        + "To see its topics: millrace link status "
                        + link));
  }

  String text() {
    return (lists.isEmpty() ? "" : String.join(", ", topics()) + " of ") + "link " + link;
  }

  /** Makes a request for the chosen topics. If one is misspelt, the failure names the nearest. */
  <T> T request(ClusterOptions cluster, Admin admin, Supplier<T> request) {
    try {
      return request.get();
    } catch (MillraceException refused) {
      if (refused.error() == ErrorCode.INVALID_REQUEST && !lists.isEmpty()) {
        describe(cluster, admin);
      }
      throw refused;
    }
  }
}

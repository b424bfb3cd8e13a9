package io.millrace.tools.cli;

import io.millrace.client.Admin;
import io.millrace.client.MillraceException;
import io.millrace.client.TopicDescription;
import io.millrace.client.report.Topics;
import io.millrace.protocol.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Describes topics that the cluster has listed. One that is deleted meanwhile is left out. */
public final class ListedTopics {

  private ListedTopics() {}

  /** All topics, sorted by name. */
  public static List<TopicDescription> all(ClusterOptions cluster, Admin admin) {
    return cluster.await(Topics.all(admin));
  }

  /** The topics that the user has named, which must exist; all topics if there are no names. */
  public static List<TopicDescription> namedOrAll(
      ClusterOptions cluster, Admin admin, Collection<String> names) {
    if (names.isEmpty()) {
      return all(cluster, admin);
    }
    Map<String, CompletableFuture<TopicDescription>> answers = admin.describeTopics(names);
    try {
      return names.stream().map(answers::get).map(cluster::await).toList();
    } catch (MillraceException e) {
      if (e.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
      // The names can come from a file, where FailureReporter would not find them.
      throw new CommandFailure(
          ExitCode.FAILED,
          FailureReporter.explanation(e),
          NameKind.TOPIC.hint(cluster, names.toArray(String[]::new)));
    }
  }

  /** Those of the topics that still exist, in the same order. */
  public static List<TopicDescription> describe(
      ClusterOptions cluster, Admin admin, Collection<String> names) {
    return cluster.await(Topics.describe(admin, names));
  }
}

package io.millrace.tools.cli;

import io.millrace.client.Admin;
import io.millrace.client.MillraceException;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicListing;
import io.millrace.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Describes topics that the cluster has listed. One that is deleted meanwhile is left out. */
public final class ListedTopics {

  private ListedTopics() {}

  /** All topics, sorted by name. */
  public static List<TopicDescription> all(ClusterOptions cluster, Admin admin) {
    return describe(
        cluster,
        admin,
        cluster.await(admin.listTopics()).stream().map(TopicListing::name).sorted().toList());
  }

  /** The topics that the user has named, which must exist; all topics if there are no names. */
  public static List<TopicDescription> namedOrAll(
      ClusterOptions cluster, Admin admin, Collection<String> names) {
    if (names.isEmpty()) {
      return all(cluster, admin);
    }
    Map<String, CompletableFuture<TopicDescription>> answers = admin.describeTopics(names);
    return names.stream().map(answers::get).map(cluster::await).toList();
  }

  /** Those of the topics that still exist, in the same order. */
  public static List<TopicDescription> describe(
      ClusterOptions cluster, Admin admin, Collection<String> names) {
    Map<String, CompletableFuture<TopicDescription>> answers =
        names.isEmpty() ? Map.of() : admin.describeTopics(names);
    List<TopicDescription> found = new ArrayList<>();
    for (String name : names) {
      cluster.await(unlessDeleted(Objects.requireNonNull(answers.get(name)))).ifPresent(found::add);
    }
    return found;
  }

  private static CompletableFuture<Optional<TopicDescription>> unlessDeleted(
      CompletableFuture<TopicDescription> answer) {
    return answer
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                failure.getCause() instanceof MillraceException refused
                        && refused.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : CompletableFuture.failedFuture(failure));
  }
}

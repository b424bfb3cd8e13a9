package io.millrace.client.admin;

import io.millrace.client.Admin;
import io.millrace.client.MillraceException;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.RestoreOptions;
import io.millrace.client.RestoreReport;
import io.millrace.client.TopicPartition;
import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.network.Failures;
import io.millrace.concurrent.Futures;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.protocol.message.RestoreClusterResponse.SavedOffset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs the steps of one restore in order. A broker reads the store and creates the topics. The
 * offsets are committed from here, because each group has its own coordinator.
 */
final class ClusterRestore {
  /** This is long because the first step reads an object for every partition. */
  private static final long STEP_TIMEOUT_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final int GROUPS_AT_ONCE = 100;

  private record PartitionId(Uuid topicId, int partition) {}

  private final ClusterClient cluster;
  private final Admin admin;
  private final RestoreOptions options;
  private final Map<PartitionId, RestoreReport.Partition> partitions = new LinkedHashMap<>();
  private final Set<String> groups = new TreeSet<>();
  private final Set<String> notes = new LinkedHashSet<>();

  ClusterRestore(ClusterClient cluster, Admin admin, RestoreOptions options) {
    this.cluster = cluster;
    this.admin = admin;
    this.options = options;
  }

  CompletableFuture<RestoreReport> run() {
    // Describe the cluster first, so that an unreachable cluster fails within the usual timeout.
    return admin
        .describeCluster()
        .thenCompose(reached -> step("topics", ""))
        .thenCompose(this::continueAfter);
  }

  private CompletableFuture<RestoreReport> continueAfter(RestoreClusterResponse topics) {
    for (var one : topics.partitions()) {
      partitions.put(
          new PartitionId(one.topicId(), one.partition()),
          new RestoreReport.Partition(
              new TopicPartition(one.topic(), one.partition()),
              one.startOffset(),
              one.endOffset(),
              one.maxTimestamp()));
    }
    return restoreOffsets("")
        .thenCompose(
            last -> options.dryRun() ? CompletableFuture.completedFuture(last) : step("finish", ""))
        .thenApply(
            finished ->
                new RestoreReport(
                    topics.clusterId(),
                    List.copyOf(partitions.values()),
                    List.copyOf(groups),
                    List.copyOf(notes)));
  }

  private CompletableFuture<RestoreClusterResponse> restoreOffsets(String after) {
    return step("offsets", after)
        .thenCompose(
            page ->
                page.next().isEmpty()
                    ? CompletableFuture.completedFuture(page)
                    : commit(usable(page.offsets()))
                        .thenCompose(done -> restoreOffsets(page.next())));
  }

  /**
   * The saved offsets of the restored partitions, by group. They are capped at the restored end,
   * because a higher offset would make the group skip new records.
   */
  private Map<String, Map<TopicPartition, OffsetAndMetadata>> usable(List<SavedOffset> offsets) {
    Map<String, Map<TopicPartition, OffsetAndMetadata>> byGroup = new TreeMap<>();
    for (SavedOffset saved : offsets) {
      RestoreReport.Partition partition =
          partitions.get(new PartitionId(saved.topicId(), saved.partition()));
      if (partition == null) {
        continue;
      }
      if (saved.offset() > partition.endOffset()) {
        notes.add(
            "Group "
                + saved.group()
                + " had read records of "
                + partition.id().topic()
                + " that were not uploaded. It continues at the restored end.");
      }
      byGroup
          .computeIfAbsent(saved.group(), group -> new HashMap<>())
          .put(
              partition.id(),
              new OffsetAndMetadata(
                  Math.min(saved.offset(), partition.endOffset()), saved.metadata()));
    }
    return byGroup;
  }

  private CompletableFuture<?> commit(Map<String, Map<TopicPartition, OffsetAndMetadata>> byGroup) {
    groups.addAll(byGroup.keySet());
    var all = List.copyOf(byGroup.entrySet());
    CompletableFuture<?> done = CompletableFuture.completedFuture(List.of());
    for (int from = 0; !options.dryRun() && from < all.size(); from += GROUPS_AT_ONCE) {
      var some = all.subList(from, Math.min(all.size(), from + GROUPS_AT_ONCE));
      done =
          done.thenCompose(
              earlier -> Futures.all(some, group -> commit(group.getKey(), group.getValue())));
    }
    return done;
  }

  private CompletableFuture<List<Void>> commit(
      String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
    return Futures.all(List.copyOf(admin.alterGroupOffsets(group, offsets).values()))
        .exceptionally(
            failure -> {
              MillraceException cause = Failures.of(failure);
              throw new MillraceException(
                  cause.error(),
                  "cannot restore the offsets of group "
                      + group
                      + " ("
                      + cause.getMessage()
                      + "); stop its members if it has any, and restore again",
                  cause);
            });
  }

  private CompletableFuture<RestoreClusterResponse> step(String action, String after) {
    var request =
        RestoreClusterRequest.builder()
            .action(action)
            .after(after)
            .force(options.force())
            .replicas(options.replicationFactor())
            .discard(options.discard())
            .dryRun(options.dryRun())
            .build();
    return Attempts.run(
        cluster,
        "restoreCluster",
        STEP_TIMEOUT_NANOS,
        () ->
            cluster
                .sendToAny(request, STEP_TIMEOUT_NANOS)
                .handle(
                    (answer, failure) -> {
                      if (failure != null) {
                        throw new FinalFailure(Failures.of(failure)); // do not retry for an hour
                      }
                      return read((RestoreClusterResponse) answer);
                    }));
  }

  private RestoreClusterResponse read(RestoreClusterResponse result) {
    if (result.errorCode() != ErrorCode.NONE.code()) {
      throw new MillraceException(
          ErrorCode.forCode(result.errorCode()), String.valueOf(result.errorMessage()));
    }
    notes.addAll(result.notes());
    return result;
  }
}

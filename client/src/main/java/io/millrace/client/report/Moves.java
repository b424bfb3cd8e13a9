package io.millrace.client.report;

import io.millrace.client.Admin;
import io.millrace.client.PartitionDescription;
import io.millrace.client.PartitionReassignment;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The moves in progress, during which a partition lists both its old and its new replicas. */
public record Moves(Map<TopicPartition, PartitionReassignment> byPartition) {
  public static final Moves NONE = new Moves(Map.of());

  private static final long WAIT_SECONDS = 3;

  /**
   * Lists the moves. The result is empty if this user may not list them, or the cluster does not
   * answer.
   */
  public static CompletableFuture<Moves> read(Admin admin) {
    return admin
        .listPartitionReassignments()
        .thenApply(Moves::new)
        .completeOnTimeout(NONE, WAIT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(failure -> NONE);
  }

  /**
   * The topic without the replicas that moves are adding, so that it shows its real replication
   * factor.
   */
  public TopicDescription withoutAddedReplicas(TopicDescription topic) {
    return new TopicDescription(
        topic.name(),
        topic.topicId(),
        topic.internal(),
        topic.partitions().stream().map(one -> withoutAddedReplicas(topic.name(), one)).toList());
  }

  /** Whether fewer replicas are in sync than the partition had before its move, as in Kafka. */
  public boolean isUnderReplicated(String topic, PartitionDescription state) {
    return withoutAddedReplicas(topic, state).isUnderReplicated();
  }

  private PartitionDescription withoutAddedReplicas(String topic, PartitionDescription state) {
    PartitionReassignment move = byPartition.get(new TopicPartition(topic, state.partition()));
    // The move may have ended between the two answers.
    if (move == null || !state.replicas().containsAll(move.replicas())) {
      return state;
    }
    List<Integer> original =
        state.replicas().stream().filter(id -> !move.addingReplicas().contains(id)).toList();
    return new PartitionDescription(
        state.partition(),
        state.leader(),
        state.leaderEpoch(),
        original,
        state.inSyncReplicas(),
        state.offlineReplicas());
  }
}

package io.millrace.client.report;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.PartitionDescription;
import io.millrace.client.PartitionReassignment;
import io.millrace.client.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The brokers, some partitions and the sizes of their replicas.
 *
 * @param brokers all registered brokers, also those that are down
 * @param sizes bytes of each replica, by broker; a broker that does not answer is missing
 */
public record ReplicaSizes(
    List<BrokerInfo> brokers,
    Map<TopicPartition, PartitionDescription> partitions,
    Map<Integer, Map<TopicPartition, Long>> sizes) {

  /**
   * @param topics the topics to look at, if they still exist; empty for all
   */
  public static CompletableFuture<ReplicaSizes> read(Admin admin, Collection<String> topics) {
    return admin
        .describeCluster()
        .thenCompose(
            cluster ->
                (topics.isEmpty() ? Topics.all(admin) : Topics.describe(admin, topics))
                    .thenCombine(
                        DiskReport.read(admin, cluster.brokers()),
                        (found, disks) ->
                            new ReplicaSizes(
                                cluster.brokers(), Topics.partitionsOf(found), disks.sizes())));
  }

  public boolean isAlive(int broker) {
    return brokers.stream().anyMatch(one -> one.id() == broker && !one.fenced());
  }

  /** The size of a partition's log: that of the leader, or of the largest replica without one. */
  public long bytes(TopicPartition partition) {
    PartitionDescription state = partitions.get(partition);
    Long ofLeader = state == null ? null : size(state.leader(), partition);
    return ofLeader != null
        ? ofLeader
        : sizes.values().stream()
            .mapToLong(ofBroker -> ofBroker.getOrDefault(partition, 0L))
            .max()
            .orElse(0);
  }

  private @Nullable Long size(int broker, TopicPartition partition) {
    return sizes.getOrDefault(broker, Map.of()).get(partition);
  }

  /** How much a replica has copied, at most the size of the partition. */
  public long copied(TopicPartition partition, int broker) {
    return Math.min(
        bytes(partition), sizes.getOrDefault(broker, Map.of()).getOrDefault(partition, 0L));
  }

  /** The bytes that still have to be copied before a broker is empty. */
  public long bytesToMoveOff(int broker, Map<TopicPartition, PartitionReassignment> moving) {
    long left = 0;
    for (Map.Entry<TopicPartition, PartitionDescription> entry : partitions.entrySet()) {
      TopicPartition partition = entry.getKey();
      if (entry.getValue().replicas().contains(broker)) {
        PartitionReassignment move = moving.get(partition);
        List<Integer> successors =
            move != null && move.removingReplicas().contains(broker)
                ? move.addingReplicas()
                : List.of();
        left +=
            bytes(partition)
                - successors.stream().mapToLong(id -> copied(partition, id)).min().orElse(0);
      }
    }
    return left;
  }
}

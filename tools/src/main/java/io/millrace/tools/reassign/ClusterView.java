package io.millrace.tools.reassign;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.PartitionDescription;
import io.millrace.client.PartitionReassignment;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicPartition;
import io.millrace.metadata.placement.Replicas;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.ListedTopics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The brokers, some partitions and the sizes of their replicas.
 *
 * @param brokers all registered brokers, also those that are down
 * @param sizes bytes of each replica, by broker; a broker that does not answer is missing
 */
public record ClusterView(
    List<BrokerInfo> brokers,
    Map<TopicPartition, PartitionDescription> partitions,
    Map<Integer, Map<TopicPartition, Long>> sizes) {

  /** A broker that has just failed must not delay the view for long. */
  private static final int ANSWER_SECONDS = 3;

  /**
   * @param topics the topics to look at, if they still exist; empty for all
   */
  public static ClusterView read(ClusterOptions cluster, Admin admin, Collection<String> topics) {
    List<BrokerInfo> brokers = cluster.await(admin.describeCluster()).brokers();
    List<TopicDescription> found =
        topics.isEmpty()
            ? ListedTopics.all(cluster, admin)
            : ListedTopics.describe(cluster, admin, topics);
    return new ClusterView(brokers, partitionsOf(found), sizes(cluster, admin, brokers));
  }

  static Map<TopicPartition, PartitionDescription> partitionsOf(List<TopicDescription> topics) {
    Map<TopicPartition, PartitionDescription> partitions = new TreeMap<>();
    for (TopicDescription topic : topics) {
      for (PartitionDescription partition : topic.partitions()) {
        partitions.put(new TopicPartition(topic.name(), partition.partition()), partition);
      }
    }
    return partitions;
  }

  static Map<Integer, Map<TopicPartition, Long>> sizes(
      ClusterOptions cluster, Admin admin, List<BrokerInfo> brokers) {
    List<Integer> alive =
        brokers.stream().filter(broker -> !broker.fenced()).map(BrokerInfo::id).toList();
    Map<Integer, Map<TopicPartition, Long>> sizes = new HashMap<>();
    awaitAll(cluster, admin.describeLogDirectories(alive))
        .forEach(
            (broker, directories) -> {
              Map<TopicPartition, Long> all = new HashMap<>();
              directories.forEach(directory -> all.putAll(directory.sizes()));
              sizes.put(broker, all);
            });
    return sizes;
  }

  /** The answers of brokers. Those that fail or are late are empty. */
  static <K, T> Map<K, List<T>> awaitAll(
      ClusterOptions cluster, Map<K, CompletableFuture<List<T>>> answers) {
    answers
        .values()
        .forEach(answer -> answer.completeOnTimeout(List.of(), ANSWER_SECONDS, TimeUnit.SECONDS));
    Map<K, List<T>> results = new HashMap<>();
    answers.forEach(
        (key, answer) ->
            results.put(key, cluster.await(answer.exceptionally(failure -> List.of()))));
    return results;
  }

  boolean isAlive(int broker) {
    return brokers.stream().anyMatch(one -> one.id() == broker && !one.fenced());
  }

  /** The size of a partition's log: that of the leader, or of the largest replica without one. */
  long bytes(TopicPartition partition) {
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
  long copied(TopicPartition partition, int broker) {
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

  List<Replicas> replicas() {
    List<Replicas> all = new ArrayList<>();
    partitions.forEach(
        (partition, state) ->
            all.add(
                new Replicas(
                    partition.topic(), partition.partition(), state.replicas(), bytes(partition))));
    return all;
  }
}

package io.millrace.tools.reassign;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.PartitionDescription;
import io.millrace.client.PartitionReassignment;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.ReplicaSizes;
import io.millrace.metadata.placement.Replicas;
import io.millrace.tools.cli.ClusterOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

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
    ReplicaSizes found = cluster.await(ReplicaSizes.read(admin, topics));
    return new ClusterView(found.brokers(), found.partitions(), found.sizes());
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
    return report().isAlive(broker);
  }

  long bytes(TopicPartition partition) {
    return report().bytes(partition);
  }

  ReplicaSizes report() {
    return new ReplicaSizes(brokers, partitions, sizes);
  }

  long copied(TopicPartition partition, int broker) {
    return report().copied(partition, broker);
  }

  /** The bytes that still have to be copied before a broker is empty. */
  public long bytesToMoveOff(int broker, Map<TopicPartition, PartitionReassignment> moving) {
    return report().bytesToMoveOff(broker, moving);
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

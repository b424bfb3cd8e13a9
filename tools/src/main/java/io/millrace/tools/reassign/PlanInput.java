package io.millrace.tools.reassign;

import io.millrace.client.Admin;
import io.millrace.client.PartitionDescription;
import io.millrace.client.PartitionReassignment;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.Topics;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.ListedTopics;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a plan is based on. A moving partition has its old and its new replicas. If its move were
 * missing here, a plan would keep that many replicas for good.
 */
record PlanInput(ClusterView view, Map<TopicPartition, PartitionReassignment> moving) {

  /**
   * @param topics the topics to plan for, which must exist; empty for all
   */
  static PlanInput read(ClusterOptions cluster, Admin admin, Collection<String> topics) {
    Map<TopicPartition, PartitionDescription> before =
        Topics.partitionsOf(ListedTopics.namedOrAll(cluster, admin, topics));
    Map<TopicPartition, PartitionReassignment> moving =
        cluster.await(admin.listPartitionReassignments());
    return of(before, moving, ClusterView.read(cluster, admin, topics));
  }

  /** The replicas that a partition has once its move in progress, if any, has ended. */
  List<Integer> settledReplicas(TopicPartition partition) {
    PartitionReassignment move = moving.get(partition);
    return move == null ? state(partition).replicas() : move.targetReplicas();
  }

  /** The number of replicas without those that a move is adding. */
  int replicationFactor(TopicPartition partition) {
    PartitionReassignment move = moving.get(partition);
    return move == null
        ? state(partition).replicas().size()
        : move.replicas().size() - move.addingReplicas().size();
  }

  PartitionDescription state(TopicPartition partition) {
    return Objects.requireNonNull(view.partitions().get(partition));
  }

  /**
   * Combines three responses, passed in the order they were received. A move that is not listed has
   * either ended before the list or begun after it, so one of the two states does not contain its
   * extra replicas.
   */
  static PlanInput of(
      Map<TopicPartition, PartitionDescription> before,
      Map<TopicPartition, PartitionReassignment> moving,
      ClusterView after) {
    Map<TopicPartition, PartitionDescription> partitions = new TreeMap<>(after.partitions());
    partitions.replaceAll(
        (partition, later) -> {
          PartitionDescription earlier = before.getOrDefault(partition, later);
          return earlier.replicas().size() < later.replicas().size() ? earlier : later;
        });
    return new PlanInput(new ClusterView(after.brokers(), partitions, after.sizes()), moving);
  }
}

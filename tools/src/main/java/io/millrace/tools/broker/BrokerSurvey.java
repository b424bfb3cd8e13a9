package io.millrace.tools.broker;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.ConfigChange;
import io.millrace.client.ConfigResource;
import io.millrace.client.PartitionDescription;
import io.millrace.client.PartitionReassignment;
import io.millrace.client.QuorumDescription;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.DiskReport;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.ListedTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The brokers of a cluster and their replicas. */
final class BrokerSurvey {

  private final List<BrokerInfo> brokers;
  private final Map<Integer, Integer> replicas = new HashMap<>();
  private final Map<Integer, Integer> leaders = new HashMap<>();

  /** The partitions without a leader, such as orders-0, by the brokers of their replicas. */
  private final Map<Integer, List<String>> leaderless = new HashMap<>();

  private final Map<TopicPartition, List<Integer>> placement = new HashMap<>();

  /** The partitions with only one in-sync replica, by its broker. */
  private final Map<Integer, Set<TopicPartition>> onlyInSync = new HashMap<>();

  private BrokerSurvey(List<BrokerInfo> brokers) {
    this.brokers = brokers;
  }

  static BrokerSurvey read(ClusterOptions cluster, Admin admin) {
    BrokerSurvey survey = new BrokerSurvey(cluster.await(admin.describeCluster()).brokers());
    for (TopicDescription topic : ListedTopics.all(cluster, admin)) {
      for (PartitionDescription partition : topic.partitions()) {
        survey.placement.put(
            new TopicPartition(topic.name(), partition.partition()), partition.replicas());
        for (int id : partition.replicas()) {
          survey.replicas.merge(id, 1, Integer::sum);
          if (!partition.hasLeader()) {
            survey
                .leaderless
                .computeIfAbsent(id, none -> new ArrayList<>())
                .add(topic.name() + "-" + partition.partition());
          }
        }
        if (partition.inSyncReplicas().size() == 1) {
          survey
              .onlyInSync
              .computeIfAbsent(partition.inSyncReplicas().get(0), none -> new HashSet<>())
              .add(new TopicPartition(topic.name(), partition.partition()));
        }
        if (partition.hasLeader()) {
          survey.leaders.merge(partition.leader(), 1, Integer::sum);
        }
      }
    }
    // The caller may not see every topic, so a broker could wrongly appear empty.
    survey.brokers.forEach(
        broker ->
            survey.replicas.merge(broker.id(), Math.max(0, broker.replicaCount()), Math::max));
    return survey;
  }

  List<BrokerInfo> brokers() {
    return brokers;
  }

  /**
   * A broker by its id.
   *
   * @throws CommandFailure if it is not registered
   */
  BrokerInfo broker(int id) {
    for (BrokerInfo broker : brokers) {
      if (broker.id() == id) {
        return broker;
      }
    }
    throw new CommandFailure(
        ExitCode.FAILED,
        "broker " + id + " is not registered",
        "The registered brokers are " + brokers.stream().map(BrokerInfo::id).toList() + ".");
  }

  int replicas(int broker) {
    return replicas.getOrDefault(broker, 0);
  }

  int leaders(int broker) {
    return leaders.getOrDefault(broker, 0);
  }

  Set<TopicPartition> onlyInSync(int broker) {
    return onlyInSync.getOrDefault(broker, Set.of());
  }

  List<String> leaderless(int broker) {
    return leaderless.getOrDefault(broker, List.of());
  }

  /**
   * The bytes in the replicas of each live broker that answers in time. Logs that were moved away
   * and wait for their deletion do not count.
   */
  Map<Integer, Long> sizes(ClusterOptions cluster, Admin admin, List<BrokerInfo> brokers) {
    Map<Integer, Long> sizes = new HashMap<>();
    cluster
        .await(DiskReport.read(admin, brokers))
        .sizes()
        .forEach(
            (broker, logs) ->
                sizes.put(
                    broker,
                    logs.entrySet().stream()
                        .filter(
                            log -> placement.getOrDefault(log.getKey(), List.of()).contains(broker))
                        .mapToLong(Map.Entry::getValue)
                        .sum()));
    return sizes;
  }

  /** What to do before a voter is stopped for good; null if the node is not a voter. */
  static @Nullable String voterAdvice(ClusterOptions cluster, Admin admin, int node) {
    List<QuorumDescription.Replica> voters = cluster.await(admin.describeQuorum()).voters();
    if (voters.stream().noneMatch(voter -> voter.id() == node)) {
      return null;
    }
    return "Replace it in the quorum first: millrace quorum replace "
        + node
        + " NEW-ID"
        + (voters.size() == 1 ? "" : ", or: millrace quorum remove " + node);
  }

  /** How many moves in progress match; 0 if the cluster does not tell. */
  static long moves(ClusterOptions cluster, Admin admin, Predicate<PartitionReassignment> filter) {
    return cluster
        .await(admin.listPartitionReassignments().exceptionally(failure -> Map.of()))
        .values()
        .stream()
        .filter(filter)
        .count();
  }

  /** Changes the broker configs that control replica placement. */
  static void configure(
      ClusterOptions cluster,
      Admin admin,
      int broker,
      List<ConfigChange> changes,
      boolean validateOnly) {
    ConfigResource resource = ConfigResource.broker(broker);
    cluster.await(admin.alterConfigs(Map.of(resource, changes), validateOnly).get(resource));
  }
}

package io.millrace.tools.doctor;

import io.millrace.client.BrokerInfo;
import io.millrace.client.LogDirectory;
import io.millrace.client.PartitionDescription;
import io.millrace.client.QuorumDescription;
import io.millrace.client.TopicDescription;
import io.millrace.client.report.ClusterHealth;
import io.millrace.tools.doctor.Finding.Severity;
import io.millrace.tools.output.ByteCount;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/** Finds what is broken in a cluster, and what one more failure would break. Pure. */
final class RiskChecks {

  private static final int LOW_DISK_PERCENT = 10;
  private static final String SEE_STATUS =
      "Start the brokers that are down. For details: millrace cluster status";

  private final ClusterSnapshot cluster;
  private final List<Finding> findings = new ArrayList<>();

  private RiskChecks(ClusterSnapshot cluster) {
    this.cluster = cluster;
  }

  static List<Finding> of(ClusterSnapshot cluster) {
    RiskChecks checks = new RiskChecks(cluster);
    checks.brokers();
    checks.quorum();
    checks.disks();
    checks.partitions();
    checks.topicSettings();
    checks.racks();
    return checks.findings;
  }

  private void brokers() {
    list(
        Severity.PROBLEM,
        "broker-down",
        "brokers that are down",
        cluster.brokers().stream().filter(BrokerInfo::fenced).map(BrokerInfo::id).toList(),
        "Start them. For one that is gone for good, see: millrace broker --help");
    ClusterHealth.slowBrokers(cluster.brokers())
        .forEach(
            slow -> findings.add(Finding.warning("broker-slow", slow.summary(), slow.advice())));
  }

  private void quorum() {
    QuorumDescription quorum = cluster.quorum();
    if (quorum == null) {
      return;
    }
    int voters = quorum.voters().size();
    List<Integer> down =
        quorum.voters().stream()
            .filter(voter -> !quorum.isAlive(voter))
            .map(QuorumDescription.Replica::id)
            .toList();
    list(
        Severity.PROBLEM,
        "voter-down",
        "voters that do not answer",
        down,
        "Start them. The cluster needs " + (voters / 2 + 1) + " of its " + voters + " voters.");
    if (voters < 3) {
      findings.add(
          Finding.warning(
              "quorum",
              "the quorum has only "
                  + (voters == 1 ? "one voter" : "two voters")
                  + ", so it survives no failure",
              "For production, use three or five: millrace quorum --help"));
    } else if (down.isEmpty()) {
      findings.add(Finding.ok("quorum", "all " + voters + " voters answer"));
    }
  }

  private void disks() {
    List<String> offline = new ArrayList<>();
    List<String> low = new ArrayList<>();
    cluster
        .disks()
        .forEach(
            (broker, directories) -> {
              for (LogDirectory directory : directories) {
                String name = directory.path() + " on broker " + broker;
                if (directory.failed()) {
                  offline.add(name + (directory.full() ? " (full)" : " (failed)"));
                } else if (directory.totalBytes() > 0
                    && directory.usableBytes() < directory.totalBytes() / 100 * LOW_DISK_PERCENT) {
                  low.add(name + " (" + ByteCount.text(directory.usableBytes()) + " left)");
                }
              }
            });
    list(
        Severity.PROBLEM,
        "disk-offline",
        "disks that are out of service",
        offline,
        "For what each one needs: millrace cluster status");
    list(
        Severity.WARNING,
        "disk-space",
        "disks with less than " + LOW_DISK_PERCENT + " % free",
        low,
        "Add space, lower the retention of large topics, or move partitions: millrace reassign --help");
  }

  private void partitions() {
    int before = findings.size();
    list(
        Severity.PROBLEM,
        "no-leader",
        "topics with a partition that has no leader",
        topicsWith((topic, partition) -> !partition.hasLeader()),
        SEE_STATUS);
    list(
        Severity.PROBLEM,
        "below-min-isr",
        "topics with fewer in-sync replicas than min.insync.replicas",
        topicsWith(
            (topic, partition) ->
                partition.hasLeader()
                    && partition.inSyncReplicas().size()
                        < Math.min(minInSync(topic), partition.replicas().size())),
        "They refuse records with acks=all. " + SEE_STATUS);
    list(
        Severity.WARNING,
        "under-replicated",
        "topics with a replica that is not in sync",
        topicsWith((topic, partition) -> partition.hasLeader() && partition.isUnderReplicated()),
        "This is normal for a while after a restart. For details: millrace cluster status");
    if (findings.size() == before && !cluster.topics().isEmpty()) {
      findings.add(
          Finding.ok("partitions", "every partition has a leader and all replicas in sync"));
    }
  }

  private void topicSettings() {
    list(
        Severity.WARNING,
        "one-replica",
        "topics with only one replica",
        topicsWith((topic, partition) -> partition.replicas().size() == 1),
        "A lost disk loses their records. For production, use three brokers and three replicas: millrace reassign --help");
    list(
        Severity.WARNING,
        "min-isr-low",
        "replicated topics with min.insync.replicas=1",
        topicsWith((topic, partition) -> partition.replicas().size() > 1 && minInSync(topic) == 1),
        "An acknowledged record may be on only one disk. Use three replicas and min.insync.replicas=2.");
    list(
        Severity.WARNING,
        "min-isr-high",
        "topics that need all their replicas in sync",
        topicsWith(
            (topic, partition) ->
                partition.replicas().size() > 1 && minInSync(topic) >= partition.replicas().size()),
        "Restarting one broker stops their producers. Keep min.insync.replicas below the number of replicas.");
    list(
        Severity.WARNING,
        "unclean-election",
        "topics with unclean.leader.election.enable=true",
        topicsWith(
            (topic, partition) ->
                cluster
                    .config(topic, "unclean.leader.election.enable")
                    .map(Boolean::parseBoolean)
                    .orElse(false)),
        "A replica that lacks acknowledged records can become the leader. Turn it off unless availability matters more.");
  }

  private void racks() {
    Map<Integer, String> racks = new HashMap<>();
    cluster.brokers().stream()
        .filter(broker -> broker.rack() != null)
        .forEach(broker -> racks.put(broker.id(), broker.rack()));
    if (Set.copyOf(racks.values()).size() > 1) {
      list(
          Severity.WARNING,
          "one-rack",
          "topics with all replicas of a partition in one rack",
          topicsWith(
              (topic, partition) ->
                  partition.replicas().size() > 1
                      && partition.replicas().stream().map(racks::get).distinct().count() == 1),
          "Spread them over the racks: millrace reassign --help");
    }
  }

  /** 0 if the topic's configs are unknown. */
  private int minInSync(TopicDescription topic) {
    return cluster.config(topic, "min.insync.replicas").map(Integer::parseInt).orElse(0);
  }

  private List<String> topicsWith(BiPredicate<TopicDescription, PartitionDescription> risk) {
    return cluster.topics().stream()
        .map(cluster.moves()::withoutAddedReplicas)
        .filter(
            topic -> topic.partitions().stream().anyMatch(partition -> risk.test(topic, partition)))
        .map(TopicDescription::name)
        .toList();
  }

  private void list(
      Severity severity, String check, String heading, List<?> affected, String advice) {
    if (!affected.isEmpty()) {
      findings.add(
          new Finding(severity, check, heading + ": " + Finding.abbreviate(affected), advice));
    }
  }
}

package io.millrace.tools.leaders;

import io.millrace.client.Admin;
import io.millrace.client.LogDirectory;
import io.millrace.client.MillraceException;
import io.millrace.client.PartitionDescription;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.DiskReport;
import io.millrace.health.Check;
import io.millrace.health.HealthReport;
import io.millrace.health.Subject;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Polling;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The partitions whose only candidate cannot open its log, although its broker and disks work. The
 * broker repairs such a log after the controller has answered the request for an unclean election.
 */
final class DamagedLastCopies {

  private final ClusterOptions cluster;
  private final Admin admin;
  private final Set<TopicPartition> partitions = new HashSet<>();
  private final Map<TopicPartition, String> refusals = new HashMap<>();

  DamagedLastCopies(
      ClusterOptions cluster, Admin admin, Map<TopicPartition, PartitionDescription> leaderless) {
    this.cluster = cluster;
    this.admin = admin;
    if (leaderless.values().stream().anyMatch(DamagedLastCopies::dependsOnOneOfflineReplica)) {
      DiskReport disks =
          cluster.await(DiskReport.read(admin, cluster.await(admin.describeCluster()).brokers()));
      leaderless.forEach(
          (partition, state) -> {
            if (dependsOnOneOfflineReplica(state)
                && allWork(disks, state.inSyncReplicas().get(0))) {
              partitions.add(partition);
            }
          });
      refuseUndamaged(leaderless);
    }
  }

  /**
   * A broker repairs no log that is merely unreadable. The controller cannot tell the difference,
   * and would keep the consent until a replica with fewer records starts.
   */
  private void refuseUndamaged(Map<TopicPartition, PartitionDescription> leaderless) {
    HealthReport health;
    try {
      health = cluster.await(admin.describeHealth());
    } catch (MillraceException unknown) {
      return; // An election must also work where the health cannot be read.
    }
    leaderless.forEach(
        (partition, state) -> {
          if (partitions.contains(partition) && !mayBeDamaged(health, partition, state)) {
            partitions.remove(partition);
            refusals.put(
                partition,
                "broker "
                    + state.inSyncReplicas().get(0)
                    + " cannot open "
                    + partition
                    + ", but has found no damage that an election would repair. Correct the cause that its log names, and restart the broker");
          }
        });
  }

  private static boolean mayBeDamaged(
      HealthReport health, TopicPartition partition, PartitionDescription state) {
    int broker = state.inSyncReplicas().get(0);
    // A shortened report counts the remaining replicas in a finding about the cluster.
    Set<Subject> subjects =
        Set.of(
            Subject.ofReplica(broker, partition.topic()), Subject.ofNode(broker), Subject.CLUSTER);
    HealthReport related = health.only(finding -> subjects.contains(finding.subject()));
    return !health.has(Check.LAST_COPY_UNREADABLE)
        || related.has(Check.REPLICA_DAMAGED)
        || related.has(Check.INCOMPLETE)
        || related.has(Check.BROKER_SILENT);
  }

  /** Why no election may be requested for a partition, or null. */
  @Nullable String refusal(TopicPartition partition) {
    return refusals.get(partition);
  }

  private static boolean dependsOnOneOfflineReplica(PartitionDescription state) {
    return state.inSyncReplicas().size() == 1
        && state.offlineReplicas().containsAll(state.replicas());
  }

  private static boolean allWork(DiskReport disks, int broker) {
    List<LogDirectory> directories = disks.byBroker().get(broker);
    return directories != null && directories.stream().noneMatch(LogDirectory::failed);
  }

  boolean contains(TopicPartition partition) {
    return partitions.contains(partition);
  }

  /** Returns false if the partition still has no leader at the deadline. */
  boolean awaitLeader(TopicPartition partition, long deadlineNanos) throws InterruptedException {
    return Polling.until(
        Duration.ofNanos(deadlineNanos - System.nanoTime()), () -> hasLeader(partition));
  }

  private boolean hasLeader(TopicPartition partition) {
    return cluster.await(admin.describeTopic(partition.topic())).partitions().stream()
        .anyMatch(one -> one.partition() == partition.partition() && one.hasLeader());
  }
}

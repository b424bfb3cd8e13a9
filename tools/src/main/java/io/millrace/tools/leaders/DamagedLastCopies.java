package io.millrace.tools.leaders;

import java.time.Duration;
import io.millrace.tools.cli.Polling;
import io.millrace.client.Admin;
import io.millrace.client.LogDirectory;
import io.millrace.client.PartitionDescription;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.DiskReport;
import io.millrace.tools.cli.ClusterOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The partitions whose only candidate cannot open its log, although its broker and disks work. The
 * broker repairs such a log after the controller has answered the request for an unclean election.
 */
final class DamagedLastCopies {

  private final ClusterOptions cluster;
  private final Admin admin;
  private final Set<TopicPartition> partitions = new HashSet<>();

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
    }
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
return Polling.until(Duration.ofNanos(deadlineNanos - System.nanoTime()), () -> hasLeader(partition));
}

private boolean hasLeader(TopicPartition partition) {
    return cluster.await(admin.describeTopic(partition.topic())).partitions().stream()
        .anyMatch(one -> one.partition() == partition.partition() && one.hasLeader());
  }
}

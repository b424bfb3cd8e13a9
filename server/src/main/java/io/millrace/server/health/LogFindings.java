package io.millrace.server.health;

import io.millrace.health.Check;
import io.millrace.health.DiskRules;
import io.millrace.health.Finding;
import io.millrace.health.Phrases;
import io.millrace.health.Subject;
import io.millrace.log.DirectoryStatus;
import io.millrace.log.LogManager;
import io.millrace.log.TopicPartitionId;
import io.millrace.metadata.image.MetadataImage;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Looks at the disks and logs of a broker. */
public record LogFindings(int nodeId, LogManager logs, Supplier<MetadataImage> image) {

  /** Waits for the file systems. */
  public void disks(Consumer<Finding> out) {
    for (DirectoryStatus one : logs.directories()) {
      if (one.hasRoomAgain()) {
        out.accept(DiskRules.reopening(nodeId, one.path()));
        continue;
      }
      long missingBytes = one.full() ? Math.max(0, one.reserveBytes() - one.usableBytes()) : 0;
      DiskRules.judge(
              new DiskRules.Disk(
                  nodeId,
                  one.path(),
                  !one.isOnline(),
                  missingBytes,
                  one.totalBytes(),
                  one.usableBytes()))
          .ifPresent(out);
    }
  }

  public void replicas(Consumer<Finding> out) {
    Set<TopicPartitionId> damaged = new HashSet<>(logs.damagedLogs().keySet());
    logs.logs().stream().filter(log -> log.damage() != null).forEach(log -> damaged.add(log.id()));
    damaged.removeIf(this::isStray);
    for (TopicPartitionId id : damaged) {
      out.accept(
          Check.REPLICA_DAMAGED.found(
              Subject.ofReplica(nodeId, id.topic()),
              id.topic() + "-" + id.partition() + " is damaged on broker " + nodeId));
    }

    int stray = (int) logs.logs().stream().filter(log -> isStray(log.id())).count();
    if (stray > 0) {
      out.accept(
          Check.STRAY_LOGS.found(
              Subject.ofNode(nodeId),
              stray,
              "Broker " + nodeId + " keeps " + Phrases.count(stray, "unknown log")));
    }
  }

  private boolean isStray(TopicPartitionId id) {
    return image.get().topics().partition(id.topicId(), id.partition()) == null;
  }
}

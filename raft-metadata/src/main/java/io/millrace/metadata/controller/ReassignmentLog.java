package io.millrace.metadata.controller;

import io.millrace.metadata.image.MetadataDelta;
import io.millrace.metadata.image.PartitionChange;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.Reassignment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the start and the end of each partition's move. Any thread. */
final class ReassignmentLog {

  private static final Logger LOG = LoggerFactory.getLogger(ReassignmentLog.class);

  private ReassignmentLog() {}

  static void report(MetadataDelta delta) {
    for (PartitionChange change : delta.partitions()) {
      PartitionImage before = change.before();
      PartitionImage after = change.after();
      if (before == null || after == null) {
        continue; // created, or deleted with its topic
      }
      Reassignment old = before.reassignment();
      Reassignment now = after.reassignment();
      if (!Objects.equals(old, now) || !before.replicas().equals(after.replicas())) {
        LOG.info(
            "Partition reassignment {}, partition={}-{} from={} to={} isr={} leader={} reason={}",
            what(old, now, after),
            change.topic(),
            change.partition(),
            old == null ? before.replicas() : old.original(),
            now == null ? after.replicas() : now.target(),
            after.isr(),
            after.leader(),
            old == null && now == null
                ? "not stored, because nothing is copied"
                : reason(now == null ? old : now));
      }
    }
  }

  private static String reason(@Nullable Reassignment move) {
    return move == null || move.reason() == null ? "requested" : move.reason();
  }

  private static String what(
      @Nullable Reassignment old, @Nullable Reassignment now, PartitionImage after) {
    if (now != null) {
      return old == null ? "started" : "changed";
    }
    return old == null || after.replicas().equals(old.target()) ? "completed" : "cancelled";
  }
}

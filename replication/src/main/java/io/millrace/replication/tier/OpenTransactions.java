package io.millrace.replication.tier;

import io.millrace.log.PartitionLog;
import io.millrace.log.ProducerState;
import io.millrace.log.TransactionMarker;
import io.millrace.protocol.record.ControlRecords;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.protocol.record.Records;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Looks after the transactions that are open at the end of the uploads. A restore or an unclean
 * election can lose their remaining records and their markers, and the coordinator will not send a
 * marker again.
 */
record OpenTransactions(PartitionLog log) {
  private static final int LOOK_AHEAD_BYTES = 256 << 10;

  /** Finds {@link EndState#committing}, as far as one read shows it. Blocks on the disk. */
  List<Long> committingAt(long offset) {
    Records following = log.readAtRandom(offset, LOOK_AHEAD_BYTES, true).asRecords();
    try {
      if (following.sizeInBytes() > LOOK_AHEAD_BYTES) {
        return List.of(); // a single large batch, so no marker
      }
      Set<Long> seen = new HashSet<>();
      List<Long> committing = new ArrayList<>();
      for (RecordBatch batch : following.toHeap().batches()) {
        if (seen.add(batch.producerId()) && batch.isControl()) {
          ControlRecords.Marker marker = ControlRecords.markerOf(batch);
          if (marker != null && marker.type() == ControlRecords.Type.COMMIT) {
            committing.add(batch.producerId());
          }
        }
      }
      return committing;
    } finally {
      following.release();
    }
  }

  /** The producers whose uploaded transaction has lost its marker. On the append loop. */
  List<ProducerState> withoutMarker(EndState end) {
    return log.lastStableOffset() > end.offset()
        ? List.of()
        : log.producers().stream().filter(end::isOpen).toList();
  }

  /** The replacement of a lost marker. It commits only a transaction that is known to be whole. */
  static TransactionMarker marker(ProducerState producer, EndState end) {
    return new TransactionMarker(
        producer.producerId(),
        producer.producerEpoch(),
        end.committing().contains(producer.producerId()),
        Math.max(0, producer.coordinatorEpoch()),
        false);
  }
}

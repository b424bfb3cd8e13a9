package io.millrace.log.partition;

import io.millrace.log.segment.BatchScanner;
import java.util.HashMap;
import java.util.Map;

/**
 * Predicts the producer fields of each batch from the same producer's previous batch. Damage to one
 * of these fields contradicts the prediction, so a replay needs the checksums of only a few
 * batches.
 *
 * <p>Confined to one replay.
 */
final class ExpectedHeaders {
  /** Forgetting a producer costs only one more checksum. */
  private static final int MAX_PRODUCERS = 1024;

  private record Expected(short epoch, int sequence, boolean isTransactional) {}

  private static final Expected WITHOUT_PRODUCER = new Expected((short) -1, -1, false);

  private final Map<Long, Expected> next = new HashMap<>();

  /** Returns whether the header is as predicted, and predicts the next one. Call for each batch. */
  boolean matches(BatchScanner batch) {
    if (batch.isControl()) {
      return false;
    }
    var found = new Expected(batch.producerEpoch(), batch.baseSequence(), batch.isTransactional());
    if (batch.producerId() == -1) {
      return found.equals(WITHOUT_PRODUCER);
    }
    if (next.size() == MAX_PRODUCERS) {
      next.clear();
    }
    long count = batch.lastOffset() - batch.baseOffset() + 1;
    var following =
        new Expected(found.epoch, (int) (found.sequence + count), found.isTransactional);
    return found.equals(next.put(batch.producerId(), following)) && batch.recordCount() == count;
  }
}

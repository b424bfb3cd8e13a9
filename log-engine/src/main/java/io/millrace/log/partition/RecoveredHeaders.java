package io.millrace.log.partition;

import io.millrace.log.BatchHeaders;
import io.millrace.log.EpochEnd;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.segment.BatchScanner;
import io.millrace.log.segment.Segment;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The batches of a log that a recovery has opened only to inspect it. */
record RecoveredHeaders(LogRecovery.RecoveredLog log) implements BatchHeaders {
  @Override
  public long logStartOffset() {
    return log.logStart();
  }

  @Override
  public long logEndOffset() {
    return log.logEnd();
  }

  @Override
  public EpochEnd endOffsetForEpoch(int epoch) {
    LeaderEpochs.Start end = log.epochs().endOf(epoch, log.logEnd());
    return end == null ? EpochEnd.UNKNOWN : new EpochEnd(end.epoch(), end.offset());
  }

  @Override
  public @Nullable Header at(long offset) {
    try {
      for (Segment segment : log.segments()) {
        BatchScanner batch =
            segment.nextOffset() > offset
                ? segment.batchAt(Math.max(offset, segment.baseOffset()))
                : null;
        if (batch != null) {
          return new Header(batch.baseOffset(), batch.leaderEpoch(), batch.storedCrc());
        }
      }
      return null;
    } catch (IOException damaged) {
      return null;
    }
  }
}

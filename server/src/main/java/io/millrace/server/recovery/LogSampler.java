package io.millrace.server.recovery;

import io.millrace.log.EpochEnd;
import io.millrace.log.PartitionLog;
import io.millrace.metadata.record.LogSample;
import io.millrace.metadata.record.LogSample.Batch;
import io.millrace.protocol.record.MemoryRecords;
import io.millrace.protocol.record.ReadMemory;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.protocol.record.Records;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the {@link LogSample} of a log that nothing writes to. Blocks on the disk. */
final class LogSampler {
  private static final int EPOCHS = 4;

  private LogSampler() {}

  /** Null if the last batch cannot be read. */
  static @Nullable LogSample sample(PartitionLog log) {
    long start = log.logStartOffset();
    long end = log.logEndOffset();
    if (start == end) {
      return new LogSample(end, List.of());
    }
    Batch last = batchAt(log, end - 1);
    if (last == null) {
      return null;
    }
    List<Batch> batches = new ArrayList<>(List.of(last));
    int epoch = last.epoch();
    long offset = end;
    for (int i = 0; i < EPOCHS && offset > start; i++) {
      EpochEnd previous = log.endOffsetForEpoch(epoch - 1);
      epoch = previous.epoch();
      offset = Math.max(start, previous.endOffset());
      Batch first = batchAt(log, offset);
      if (first != null && !batches.contains(first)) {
        batches.add(first);
      }
    }
    return new LogSample(end, batches);
  }

  private static @Nullable Batch batchAt(PartitionLog log, long offset) {
    Records read = log.read(offset, 1, log.logEndOffset(), true).asRecords();
    try (ReadMemory.Lease memory = log.readMemory().lease()) {
      MemoryRecords records = memory.load(read);
      try {
        Iterator<RecordBatch> batches = records.batches().iterator();
        return batches.hasNext() ? describe(batches.next(), log) : null;
      } finally {
        records.release();
      }
    } catch (UncheckedIOException | ReadMemory.ShortageException e) {
      return null; // the log then counts as different, so it is kept
    } finally {
      read.release();
    }
  }

  private static Batch describe(RecordBatch batch, PartitionLog log) {
    int epoch = batch.partitionLeaderEpoch();
    return new Batch(
        batch.baseOffset(), epoch, batch.crc(), log.endOffsetForEpoch(epoch).endOffset());
  }
}

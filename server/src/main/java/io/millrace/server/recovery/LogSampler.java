package io.millrace.server.recovery;

import io.millrace.log.BatchHeaders;
import io.millrace.log.EpochEnd;
import io.millrace.log.LogManager;
import io.millrace.log.PartitionLog;
import io.millrace.log.SetAsideLog;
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
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the {@link LogSample} of a log that nothing writes to. Blocks on the disk. */
final class LogSampler {
  private static final int EPOCHS = 4;

  private LogSampler() {}

  /** Null if the last batch cannot be read. */
  static @Nullable LogSample sample(PartitionLog log) {
    return sampleOf(new OpenLog(log));
  }

  /** The same for a closed log. */
  static @Nullable LogSample sample(SetAsideLog log, LogManager logs) {
    List<LogSample> samples = new ArrayList<>();
    logs.inspectSetAside(
        log.id(), headers -> Optional.ofNullable(sampleOf(headers)).ifPresent(samples::add));
    return samples.isEmpty() ? null : samples.get(0);
  }

  private static @Nullable LogSample sampleOf(BatchHeaders log) {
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

  private static @Nullable Batch batchAt(BatchHeaders log, long offset) {
    BatchHeaders.Header batch = log.at(offset);
    if (batch == null) {
      return null;
    }
    long epochEnd = log.endOffsetForEpoch(batch.leaderEpoch()).endOffset();
    return new Batch(batch.baseOffset(), batch.leaderEpoch(), batch.checksum(), epochEnd);
  }

  private record OpenLog(PartitionLog log) implements BatchHeaders {
    @Override
    public long logStartOffset() {
      return log.logStartOffset();
    }

    @Override
    public long logEndOffset() {
      return log.logEndOffset();
    }

    @Override
    public EpochEnd endOffsetForEpoch(int epoch) {
      return log.endOffsetForEpoch(epoch);
    }

    @Override
    public @Nullable Header at(long offset) {
      Records read = log.read(offset, 1, log.logEndOffset(), true).asRecords();
      try (ReadMemory.Lease memory = log.readMemory().lease()) {
        MemoryRecords records = memory.load(read);
        try {
          Iterator<RecordBatch> batches = records.batches().iterator();
          return batches.hasNext() ? headerOf(batches.next()) : null;
        } finally {
          records.release();
        }
      } catch (UncheckedIOException | ReadMemory.ShortageException e) {
        return null; // the log then counts as different, so it is kept
      } finally {
        read.release();
      }
    }

    private static Header headerOf(RecordBatch batch) {
      return new Header(batch.baseOffset(), batch.partitionLeaderEpoch(), batch.crc());
    }
  }
}

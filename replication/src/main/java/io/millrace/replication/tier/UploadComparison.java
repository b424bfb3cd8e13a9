package io.millrace.replication.tier;

import io.millrace.log.LogRead;
import io.millrace.log.PartitionLog;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.protocol.record.Records;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Compares a log with the uploads at the last offset that both have. Epochs cannot show a
 * difference, because metadata that have gone back in time use the same epochs again.
 */
final class UploadComparison {
  enum Result {
    /** The batches are the same, or there are none to compare. */
    COMPATIBLE,
    DIFFERENT,
    /** The local batch cannot be read. */
    UNREADABLE
  }

  private UploadComparison() {}

  /**
   * @param disk runs the read of the log
   */
  static CompletableFuture<Result> run(
      RemoteObjects objects, Manifest manifest, PartitionLog log, Executor disk) {
    long offset = Math.min(manifest.endOffset(), log.logEndOffset()) - 1;
    List<Extent> extents = Extent.from(manifest.extents(), offset);
    if (offset < PartitionAudit.localStartOf(log) || extents.isEmpty()) {
      return CompletableFuture.completedFuture(Result.COMPATIBLE);
    }
    return objects
        .segments(extents.get(0))
        .thenCompose(segments -> download(objects, Extent.from(segments, offset).get(0), offset))
        .thenApplyAsync(uploaded -> compare(uploaded, log, offset), disk);
  }

  /** The batches of the block that has the offset. */
  private static CompletableFuture<Iterable<RecordBatch>> download(
      RemoteObjects objects, Extent segment, long offset) {
    return objects
        .index(segment)
        .thenCompose(
            index -> {
              List<SegmentIndex.Block> blocks = index.blocksFrom(offset, 1);
              if (blocks.isEmpty()) {
                return CompletableFuture.<Iterable<RecordBatch>>completedFuture(List.of());
              }
              var range =
                  new RemoteRange(objects.records(segment), index, blocks, List.of(), List.of());
              return objects
                  .download(segment, range.position(), range.length())
                  .<Iterable<RecordBatch>>thenApply(range::intactBatches);
            });
  }

  private static Result compare(Iterable<RecordBatch> uploaded, PartitionLog log, long offset) {
    RecordBatch theirs = batchAt(offset, uploaded);
    if (theirs == null) {
      return Result.COMPATIBLE;
    }
    LogRead read = log.read(offset, 1, Long.MAX_VALUE, true);
    if (read instanceof LogRead.Failed) {
      return Result.UNREADABLE;
    }
    Records local = read.asRecords();
    try {
      RecordBatch ours = batchAt(offset, local.toHeap().batches());
      return ours != null && ours.crc() != theirs.crc() ? Result.DIFFERENT : Result.COMPATIBLE;
    } finally {
      local.release();
    }
  }

  private static @Nullable RecordBatch batchAt(long offset, Iterable<RecordBatch> batches) {
    for (RecordBatch batch : batches) {
      if (batch.baseOffset() <= offset && offset <= batch.lastOffset()) {
        return batch;
      }
    }
    return null;
  }
}

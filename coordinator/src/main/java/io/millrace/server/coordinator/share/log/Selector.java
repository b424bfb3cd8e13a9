package io.millrace.server.coordinator.share.log;

import io.millrace.protocol.record.IndexedBatch;
import io.millrace.protocol.record.MemoryRecords;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.server.coordinator.RecordBytes;
import io.millrace.server.coordinator.share.state.OffsetRange;
import io.millrace.server.coordinator.share.state.OffsetSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;

/** Builds a {@link Selection} from batches that are passed to it in order. Not thread-safe. */
final class Selector {
  private final Iterator<OffsetRange> wanted;
  private final int maxBytes;
  private final boolean atLeastOne;
  private final List<OffsetRange> present = new ArrayList<>();
  private final List<OffsetRange> absent = new ArrayList<>();
  private final RecordBytes out;
  private long bytes;
  private long next;
  private long rangeEnd;

  /**
   * @param atLeastOne whether the first record is taken even if it is larger than the limit
   */
  Selector(List<OffsetRange> wanted, int maxBytes, boolean atLeastOne, int expectedBytes) {
    this.wanted = wanted.iterator();
    this.maxBytes = maxBytes;
    this.atLeastOne = atLeastOne;
    this.out = new RecordBytes(ByteBuffer.allocate(expectedBytes));
    advanceTo(0);
  }

  boolean isDone() {
    return next == OffsetSet.NONE;
  }

  /** The next offset that is wanted. */
  long next() {
    return next;
  }

  /** How many consecutive offsets are wanted next. */
  long runLength() {
    return rangeEnd - next;
  }

  /** Notes that there are no records from the next offset up to this one. */
  void absentUntil(long offset) {
    OffsetRange.append(absent, next, offset);
    advanceTo(offset);
  }

  /** Takes a batch as it is, if all of it is wanted and fits. */
  boolean takeWhole(RecordBatch batch) {
    if (next != batch.baseOffset()
        || rangeEnd < batch.nextOffset()
        || batch.recordCount() != batch.lastOffsetDelta() + 1
        || bytes + batch.sizeInBytes() > maxBytes) {
      return false;
    }
    bytes += batch.sizeInBytes();
    out.putRaw(batch.bytes());
    presentUntil(batch.nextOffset());
    return true;
  }

  /** Takes the wanted records of a batch that covers the next offset. */
  void takeFrom(IndexedBatch batch) {
    BitSet kept = new BitSet();
    bytes += RecordBatch.HEADER_SIZE;
    int index = 0;
    while (next < batch.nextOffset()) {
      if (batch.offsetAt(index) != next) {
        index = batch.indexOf(next);
      }
      if (batch.offsetAt(index) > next) {
        absentUntil(batch.offsetAt(index));
      } else if (bytes + batch.sizeAt(index) <= maxBytes || (atLeastOne && present.isEmpty())) {
        bytes += batch.sizeAt(index);
        kept.set(index++);
        presentUntil(next + 1);
      } else {
        next = OffsetSet.NONE;
      }
    }
    if (!kept.isEmpty()) {
      out.putRaw(batch.cut(kept).bytes());
    }
  }

  private void presentUntil(long offset) {
    OffsetRange.append(present, next, offset);
    advanceTo(offset);
  }

  private void advanceTo(long offset) {
    next = Math.max(next, offset);
    while (next >= rangeEnd && wanted.hasNext()) {
      OffsetRange range = wanted.next();
      next = Math.max(next, range.from());
      rangeEnd = range.to();
    }
    if (next >= rangeEnd) {
      next = OffsetSet.NONE;
    }
  }

  Selection result() {
    return new Selection(MemoryRecords.wrap(out.done()), present, absent);
  }
}

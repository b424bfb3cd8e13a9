package io.millrace.log.segment;

import io.millrace.log.storage.LogFile;
import io.millrace.log.storage.TooManyOpenFilesException;
import io.millrace.protocol.record.ReadMemory;
import io.millrace.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Scans the batch headers of a file, and reads the records only to verify them. No header may
 * decide anything before {@link #isInOrder} and {@link #isCrcValid} have confirmed it.
 *
 * <p>Confined to its user.
 */
public final class BatchScanner {
  /** What a {@link #step} has found. */
  public enum Step {
    BATCH,
    /** The previous batch ended exactly at the limit. */
    END,
    /** No whole batch begins here. More batches may follow, so this proves nothing about them. */
    DAMAGE
  }

  private static final int READ_AHEAD = 8 << 10;
  private static final int ATTRIBUTES = 21;
  private static final int MAX_CHUNK = 256 << 10;

  private static final ThreadLocal<ByteBuffer> SHARED_WINDOWS =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(64 << 10));

  private final LogFile file;
  private final long limit;
  private final int readAhead;
  private final ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
  private ByteBuffer window;
  private long windowPosition;
  private long position;
  private int size;

  /**
   * @param position where a batch begins
   * @param limit where the file's valid bytes end
   */
  public BatchScanner(LogFile file, long position, long limit) {
    this(file, position, limit, ByteBuffer.allocate(Math.clamp(limit - position, 0, READ_AHEAD)));
  }

  /** A scanner that does not read ahead. */
  static BatchScanner ofOneHeader(LogFile file, long position, long limit) {
    return new BatchScanner(file, position, limit, ByteBuffer.allocate(RecordBatch.HEADER_SIZE));
  }

  /** A scanner for verifying every batch. A thread can use only one at a time. */
  static BatchScanner ofAllBytes(LogFile file, long position, long limit) {
    return new BatchScanner(file, position, limit, SHARED_WINDOWS.get());
  }

  private BatchScanner(LogFile file, long position, long limit, ByteBuffer window) {
    this.file = file;
    this.position = position;
    this.limit = limit;
    this.window = window.clear().limit(0);
    this.readAhead = window.capacity();
  }

  /** Moves to the next batch. */
  public Step step() throws IOException {
    // After a large batch, reading ahead would copy records and find hardly any further header.
    int wanted = size < readAhead / 2 ? readAhead : RecordBatch.HEADER_SIZE;
    position += size;
    size = 0;
    int at = headerAt(position, wanted);
    if (at < 0) {
      return position == limit ? Step.END : Step.DAMAGE;
    }
    header.put(0, window, at, RecordBatch.HEADER_SIZE);
    size = header.getInt(8) + RecordBatch.LOG_OVERHEAD;
    return Step.BATCH;
  }

  /** Where the window has the header at a position; -1 if no whole batch begins there. */
  private int headerAt(long from, int wanted) throws IOException {
    if (limit - from < RecordBatch.HEADER_SIZE || !fill(from, RecordBatch.HEADER_SIZE, wanted)) {
      return -1;
    }
    int at = (int) (from - windowPosition);
    long length = window.getInt(at + 8) + (long) RecordBatch.LOG_OVERHEAD;
    boolean isWhole =
        length >= RecordBatch.HEADER_SIZE
            && length <= limit - from
            && window.get(at + 16) == RecordBatch.MAGIC
            && window.getLong(at) >= 0
            && window.getInt(at + 23) >= 0;
    return isWhole ? at : -1;
  }

  /** Brings the needed bytes from a position into the window; false if the file ends first. */
  private boolean fill(long from, int needed, long wanted) throws IOException {
    if (from >= windowPosition && from + needed <= windowPosition + window.limit()) {
      return true;
    }
    int bytes = (int) Math.min(Math.min(wanted, window.capacity()), limit - from);
    windowPosition = Long.MAX_VALUE; // the read can fail halfway
    window.limit(file.read(window.clear().limit(bytes), from, needed));
    windowPosition = from;
    return window.limit() >= needed;
  }

  /** Where the batch begins; after any other {@link Step}, where the valid batches end. */
  public long position() {
    return position;
  }

  public int sizeInBytes() {
    return size;
  }

  /** The base offset of the batch after this one; -1 at the end and at damage. */
  public long followingBaseOffset() throws IOException {
    int at = headerAt(endPosition(), RecordBatch.HEADER_SIZE);
    return at < 0 ? -1 : window.getLong(at);
  }

  /** The leader epoch of the batch after this one; -1 at the end and at damage. */
  public int followingLeaderEpoch() throws IOException {
    int at = headerAt(endPosition(), RecordBatch.HEADER_SIZE);
    return at < 0 ? -1 : window.getInt(at + 12);
  }

  /**
   * No checksum covers a base offset, so it is compared with the batch before, and after a gap also
   * with what follows.
   *
   * @param minOffset where the batch before ended
   * @param segmentEnd the offset after the segment
   */
  boolean isInOrder(long minOffset, long segmentEnd) throws IOException {
    if (baseOffset() <= minOffset) {
      return baseOffset() == minOffset;
    }
    long following = followingBaseOffset();
    return lastOffset() < (following < 0 ? segmentEnd : following);
  }

  public long endPosition() {
    return position + size;
  }

  public long baseOffset() {
    return header.getLong(0);
  }

  public int leaderEpoch() {
    return header.getInt(12);
  }

  public boolean isTransactional() {
    return (header.getShort(ATTRIBUTES) & 0x10) != 0;
  }

  public boolean isControl() {
    return (header.getShort(ATTRIBUTES) & 0x20) != 0;
  }

  boolean hasDeleteHorizon() {
    return (header.getShort(ATTRIBUTES) & 0x40) != 0;
  }

  /** The checksum that the header names. */
  public int storedCrc() {
    return header.getInt(17);
  }

  public long lastOffset() {
    return baseOffset() + header.getInt(23);
  }

  public long maxTimestamp() {
    return header.getLong(35);
  }

  public long producerId() {
    return header.getLong(43);
  }

  public short producerEpoch() {
    return header.getShort(51);
  }

  public int baseSequence() {
    return header.getInt(53);
  }

  public int recordCount() {
    return header.getInt(57);
  }

  /** Reserves the whole batch, and reads it. */
  public RecordBatch batch(ReadMemory.Lease lease) throws IOException {
    lease.take(size);
    return batch();
  }

  /** Reads the whole batch. */
  public RecordBatch batch() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(size);
    long records = position + RecordBatch.HEADER_SIZE;
    if (records >= windowPosition && endPosition() <= windowPosition + window.limit()) {
      // The usual case after a check.
      int at = (int) (records - windowPosition);
      bytes.put(header.duplicate()).put(window.slice(at, bytes.remaining()));
    } else if (file.read(bytes, position) < size) {
      throw new IOException("file ended within the batch at position " + position);
    }
    return new RecordBatch(bytes.flip(), 0);
  }

  /** Like {@link #isCrcValid}, but false if the records cannot be read. */
  boolean isIntact() throws TooManyOpenFilesException {
    try {
      return isCrcValid();
    } catch (TooManyOpenFilesException e) {
      throw e;
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Reads the batch and computes its checksum. */
  public boolean isCrcValid() throws IOException {
    if (!window.isDirect() && window.capacity() < Math.min(size, MAX_CHUNK)) {
      window = ByteBuffer.allocate((int) Math.min(2L * size, MAX_CHUNK)).limit(0);
    }
    CRC32C crc = new CRC32C();
    for (long from = position + ATTRIBUTES; from < endPosition(); ) {
      if (!fill(from, 1, Math.max(readAhead, endPosition() - from + RecordBatch.HEADER_SIZE))) {
        return false;
      }
      int bytes = (int) (Math.min(windowPosition + window.limit(), endPosition()) - from);
      crc.update(window.slice((int) (from - windowPosition), bytes));
      from += bytes;
    }
    return (int) crc.getValue() == storedCrc();
  }
}

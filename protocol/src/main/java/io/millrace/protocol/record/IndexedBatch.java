package io.millrace.protocol.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

/**
 * A decompressed batch with the position of each record, so that subsets of its records can be
 * extracted repeatedly and cheaply. Immutable; valid as long as the memory of the batch.
 */
public final class IndexedBatch {
  /** Without records and without a codec. */
  private final RecordBatch header;

  private final ByteBuffer records;
  private final long[] offsets;

  /** Where each record begins, and where the last one ends. */
  private final int[] positions;

  private IndexedBatch(RecordBatch header, ByteBuffer records, long[] offsets, int[] positions) {
    this.header = header;
    this.records = records;
    this.offsets = offsets;
    this.positions = positions;
  }

  /**
   * Opens a batch of a log.
   *
   * @throws CorruptRecordsException if its records cannot be read
   */
  public static IndexedBatch of(RecordBatch batch) {
    return of(batch, RecordCursor.over(batch, Compression.DEFAULT_MAX_DECOMPRESSED_BYTES));
  }

  static IndexedBatch of(RecordBatch batch, RecordCursor cursor) {
    long[] offsets = new long[batch.recordCount()];
    int[] positions = new int[batch.recordCount() + 1];
    while (cursor.next()) {
      offsets[cursor.index()] = cursor.offset();
      positions[cursor.index() + 1] = cursor.position;
    }
    return new IndexedBatch(BatchThinner.empty(batch), cursor.bytes(), offsets, positions);
  }

  /** A copy of this batch that owns its memory. */
  public IndexedBatch copy() {
    return new IndexedBatch(
        header,
        ByteBuffer.allocate(records.limit()).put(0, records, 0, records.limit()),
        offsets,
        positions);
  }

  public long baseOffset() {
    return header.baseOffset();
  }

  public long nextOffset() {
    return header.nextOffset();
  }

  /**
   * The index of the first record at or after an offset; the number of records if there is none.
   */
  public int indexOf(long offset) {
    int found = Arrays.binarySearch(offsets, offset);
    return found >= 0 ? found : -found - 1;
  }

  /** The offset of a record; {@link #nextOffset} for the index after the last. */
  public long offsetAt(int index) {
    return index < offsets.length ? offsets[index] : nextOffset();
  }

  /** The bytes of one record. */
  public int sizeAt(int index) {
    return positions[index + 1] - positions[index];
  }

  /** The memory that records and index take. */
  public long sizeInBytes() {
    return records.limit() + (long) (Long.BYTES + Integer.BYTES) * offsets.length;
  }

  /**
   * An uncompressed batch with only some of the records. It covers the same offsets, like a
   * compacted one.
   *
   * @param kept by index
   */
  public RecordBatch cut(BitSet kept) {
    ByteBuffer bytes =
        ByteBuffer.allocate(RecordBatch.HEADER_SIZE + kept.stream().map(this::sizeAt).sum());
    int at = RecordBatch.HEADER_SIZE;
    for (int from = kept.nextSetBit(0); from >= 0; ) {
      int to = kept.nextClearBit(from);
      bytes.put(at, records, positions[from], positions[to] - positions[from]);
      at += positions[to] - positions[from];
      from = kept.nextSetBit(to);
    }
    BatchThinner.copyHeader(header, bytes, kept.cardinality());
    return BatchThinner.sealed(bytes);
  }
}

package io.millrace.link;

import io.millrace.protocol.record.ControlRecords;
import io.millrace.protocol.record.Record;
import io.millrace.protocol.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The records of a compacted partition that only one cluster has. Compaction explains such a record
 * if its key is written again or its transaction is aborted, so those that remain at the end of the
 * log are a real difference.
 */
final class UnpairedRecords {

  /** While this many wait for an explanation, further ones go unchecked. */
  static final int MAX_RECORDS = 10_000;

  private static final int ENTRY_BYTES = 3 * Long.BYTES;

  /** Its producer is forgotten when its transaction commits. */
  private record Unpaired(long offset, long producerId) {}

  private final Map<Long, Unpaired> byKeyHash = new HashMap<>();
  private long nextOffset;

  /** The client carries this state from one piece to the next, so any broker can continue. */
  static UnpairedRecords decode(ByteBuffer encoded) {
    ByteBuffer bytes = encoded.slice();
    var decoded = new UnpairedRecords();
    if (!bytes.hasRemaining()) {
      return decoded;
    }
    if (bytes.remaining() % ENTRY_BYTES != Long.BYTES || bytes.remaining() > size(MAX_RECORDS)) {
      throw new IllegalArgumentException(
          "the continuation of %d bytes is not that of a previous piece, which has at most %d"
              .formatted(bytes.remaining(), size(MAX_RECORDS)));
    }
    decoded.nextOffset = bytes.getLong();
    while (bytes.hasRemaining()) {
      decoded.byKeyHash.put(bytes.getLong(), new Unpaired(bytes.getLong(), bytes.getLong()));
    }
    return decoded;
  }

  /** Empty if no record waits for an explanation. */
  ByteBuffer encode() {
    if (isEmpty()) {
      return ByteBuffer.allocate(0);
    }
    ByteBuffer bytes = ByteBuffer.allocate(size(byKeyHash.size())).putLong(nextOffset);
    byKeyHash.forEach((key, one) -> bytes.putLong(key).putLong(one.offset).putLong(one.producerId));
    return bytes.flip();
  }

  private static int size(int records) {
    return Long.BYTES + records * ENTRY_BYTES;
  }

  /** Where the search for explanations continues. */
  long nextOffset() {
    return nextOffset;
  }

  boolean isEmpty() {
    return byKeyHash.isEmpty();
  }

  void clear() {
    byKeyHash.clear();
  }

  OptionalLong firstOffset() {
    return byKeyHash.values().stream().mapToLong(Unpaired::offset).min();
  }

  /** Takes the next offsets, for which each cluster has no other batch than the given one. */
  void compare(RecordBatch original, RecordBatch copy, long from, long to) {
    nextOffset = to;
    if (isEmpty() && original.bytes().equals(copy.bytes())) {
      return;
    }
    Iterator<Record> originals = between(original, from, to);
    Iterator<Record> copies = between(copy, from, to);
    Record there = next(originals);
    Record here = next(copies);
    while (there != null || here != null) {
      long offset = Math.min(offsetOf(there), offsetOf(here));
      boolean isUnpaired = offsetOf(there) != offsetOf(here);
      if (there != null && there.offset() == offset) {
        take(original, there, isUnpaired);
        there = next(originals);
      }
      if (here != null && here.offset() == offset) {
        take(copy, here, isUnpaired);
        here = next(copies);
      }
    }
  }

  /** Takes the next batch of the source, beyond the compared ones. */
  void explainBy(RecordBatch later) {
    between(later, nextOffset, Long.MAX_VALUE).forEachRemaining(one -> take(later, one, false));
    nextOffset = later.nextOffset();
  }

  private void take(RecordBatch batch, Record record, boolean isUnpaired) {
    ByteBuffer key = record.key();
    if (batch.isControl()) {
      if (ControlRecords.typeOf(key) == ControlRecords.Type.ABORT) {
        byKeyHash.values().removeIf(one -> one.producerId == batch.producerId());
      } else {
        byKeyHash.replaceAll(
            (hash, one) ->
                one.producerId == batch.producerId()
                    ? new Unpaired(one.offset, RecordBatch.NO_PRODUCER_ID)
                    : one);
      }
    } else if (key != null) {
      long hash = hash(key);
      byKeyHash.remove(hash);
      if (isUnpaired && record.value() != null && byKeyHash.size() < MAX_RECORDS) {
        byKeyHash.put(hash, new Unpaired(record.offset(), batch.producerId()));
      }
    }
  }

  private static Iterator<Record> between(RecordBatch batch, long from, long to) {
    return batch.recordCount() == 0 || batch.baseOffset() >= to
        ? Collections.emptyIterator()
        : StreamSupport.stream(batch.records().spliterator(), false)
            .filter(record -> record.offset() >= from && record.offset() < to)
            .iterator();
  }

  private static @Nullable Record next(Iterator<Record> records) {
    return records.hasNext() ? records.next() : null;
  }

  private static long offsetOf(@Nullable Record record) {
    return record == null ? Long.MAX_VALUE : record.offset();
  }

  private static long hash(ByteBuffer key) {
    byte[] bytes = new byte[key.remaining()];
    key.get(key.position(), bytes);
    return UUID.nameUUIDFromBytes(bytes).getLeastSignificantBits();
  }
}

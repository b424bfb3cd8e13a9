package io.millrace.simulation;

import io.millrace.protocol.record.Record;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.simulation.RecordModel.Item;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * Finds the records of the {@link Writers} in raw bytes, also behind damage. A record counts if its
 * batch has a valid checksum. Tombstones do not count.
 */
final class BatchFinder {
  private static final int LENGTH_AT = 8;
  private static final int MAGIC_AT = 16;
  private static final int CRC_AT = 17;
  private static final byte[] ZEROS = new byte[4096];

  /** The writers put one short record into each batch. */
  private static final int MAX_BATCH_BYTES = 200;

  /** Saves parsing a batch again. By its checksum and timestamp; empty for other batches. */
  private final Map<Long, String> keys = new HashMap<>();

  /** Shows the key and the position of each wanted record. */
  void find(byte[] bytes, Predicate<String> wanted, ObjIntConsumer<String> found) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    for (int at = 0; at + RecordBatch.HEADER_SIZE <= bytes.length; at++) {
      String key = bytes[at + MAGIC_AT] == RecordBatch.MAGIC ? keyAt(buffer, at) : "";
      if (!key.isEmpty()) {
        if (wanted.test(key) && new RecordBatch(buffer, at).isCrcValid()) {
          found.accept(key, at);
        }
        at += RecordBatch.HEADER_SIZE;
      } else {
        at += skippable(bytes, buffer, at + MAGIC_AT);
      }
    }
  }

  /** The records and tombstones of a segment, up to its first damaged batch. */
  static Map<Long, Item> itemsByOffset(byte[] segment) {
    Map<Long, Item> items = new HashMap<>();
    ByteBuffer buffer = ByteBuffer.wrap(segment);
    for (int at = 0; at + RecordBatch.HEADER_SIZE <= segment.length; ) {
      long size = (long) RecordBatch.LOG_OVERHEAD + buffer.getInt(at + LENGTH_AT);
      if (size < RecordBatch.HEADER_SIZE
          || size > segment.length - at
          || segment[at + MAGIC_AT] != RecordBatch.MAGIC) {
        break;
      }
      RecordBatch batch = new RecordBatch(buffer, at);
      if (!batch.isCrcValid()) {
        break;
      }
      for (Record record : Invariants.ofClients(batch)) {
        Item item = Writers.itemOf(record);
        if (item != null) {
          items.put(record.offset(), item);
        }
      }
      at += (int) size;
    }
    return items;
  }

  /** How many bytes after this position cannot be the magic byte of a batch. */
  private static int skippable(byte[] bytes, ByteBuffer buffer, int at) {
    long word = buffer.getLong(at + 1);
    if (word == 0) {
      return zerosFrom(bytes, at + 1);
    }
    int count = 0;
    while (count < Long.BYTES && (byte) (word >>> (56 - 8 * count)) != RecordBatch.MAGIC) {
      count++;
    }
    return count;
  }

  /** Most bytes of a journal and of padding are zeros. */
  private static int zerosFrom(byte[] bytes, int from) {
    int length = Math.min(ZEROS.length, bytes.length - from);
    int zeros = Arrays.mismatch(bytes, from, from + length, ZEROS, 0, length);
    return zeros < 0 ? length : zeros;
  }

  /** Whether the batch at this position has the record. */
  boolean isAt(byte[] bytes, int position, String key) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return position + RecordBatch.HEADER_SIZE <= bytes.length
        && keyAt(buffer, position).equals(key)
        && new RecordBatch(buffer, position).isCrcValid();
  }

  private String keyAt(ByteBuffer buffer, int at) {
    long size = (long) RecordBatch.LOG_OVERHEAD + buffer.getInt(at + LENGTH_AT);
    if (size < RecordBatch.HEADER_SIZE
        || size > Math.min(MAX_BATCH_BYTES, buffer.limit() - at)
        || buffer.get(at + MAGIC_AT) != RecordBatch.MAGIC) {
      return "";
    }
    int time = buffer.getInt(at + RecordBatch.MAX_TIMESTAMP + Integer.BYTES);
    long id = ((long) time << Integer.SIZE) ^ buffer.getInt(at + CRC_AT);
    String key = keys.get(id);
    if (key == null) {
      RecordBatch batch = new RecordBatch(buffer, at);
      if (!batch.isCrcValid()) {
        return "";
      }
      key = keyOf(batch);
      keys.put(id, key);
    }
    return key;
  }

  private static String keyOf(RecordBatch batch) {
    Item item =
        batch.isControl() || batch.recordCount() != 1
            ? null
            : Writers.itemOf(batch.recordList().get(0));
    return item == null || item.isTombstone() ? "" : item.key();
  }
}

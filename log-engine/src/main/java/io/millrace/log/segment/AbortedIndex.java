package io.millrace.log.segment;

import io.millrace.concurrent.SingleWriter;
import io.millrace.log.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The transactions that markers in one segment aborted, in the order of the markers. The append
 * loop adds them; any thread reads.
 *
 * <p>On disk, once the segment is sealed: {@code .txnindex} holds Kafka's 34 bytes for each, and a
 * CRC-32C, which Kafka's tools ignore.
 *
 * <pre>
 *   version, 0 : int16 | producer id : int64 | first offset : int64 | marker's offset : int64
 *   | last stable offset : int64
 * </pre>
 */
@SingleWriter
public final class AbortedIndex {

  /** The index of a segment without aborted transactions. Never modified. */
  static final AbortedIndex NONE = new AbortedIndex();

  private static final short VERSION = 0;
  private static final int ENTRY_BYTES = 2 + 4 * Long.BYTES;
  private static final int CHECKSUM_BYTES = Integer.BYTES;

  /**
   * Replaced as a whole by each addition to a full array, before the count grows: a thread that
   * reads the count first finds that many entries.
   */
  private volatile AbortedTransaction[] entries = new AbortedTransaction[0];

  private volatile int count;

  /** Adds an entry. On the append loop, or before the index is shared. */
  public void add(AbortedTransaction transaction) {
    int n = count;
    AbortedTransaction[] into = entries;
    if (n == into.length) {
      into = Arrays.copyOf(into, Math.max(4, 2 * n));
      entries = into;
    }
    into[n] = transaction;
    count = n + 1;
  }

  int size() {
    return count;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /** All transactions, by the offset of their marker. */
  public List<AbortedTransaction> list() {
    int n = count;
    return Arrays.asList(entries).subList(0, n);
  }

  /**
   * Adds to a list the transactions that may have records in a range of offsets.
   *
   * @return whether later segments have none of these
   */
  public boolean collect(long from, long to, List<AbortedTransaction> into) {
    List<AbortedTransaction> all = list();
    for (AbortedTransaction transaction : all.subList(firstEndingAt(from, all), all.size())) {
      if (transaction.firstOffset() < to) {
        into.add(transaction);
      }
      if (transaction.lastStableOffset() >= to) {
        return true;
      }
    }
    return false;
  }

  /** Whether all transactions that began before an offset had ended by the last marker. */
  public boolean isCompleteBefore(long offset) {
    int n = count;
    return n > 0 && entries[n - 1].lastStableOffset() >= offset;
  }

  private static int firstEndingAt(long offset, List<AbortedTransaction> all) {
    int low = 0;
    int high = all.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (all.get(middle).lastOffset() < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** A copy without the markers at or beyond an offset. */
  AbortedIndex truncatedTo(long offset) {
    AbortedIndex copy = new AbortedIndex();
    for (AbortedTransaction transaction : list()) {
      if (transaction.lastOffset() < offset) {
        copy.add(transaction);
      }
    }
    return copy;
  }

  byte[] encode() {
    List<AbortedTransaction> all = list();
    byte[] bytes = new byte[all.size() * ENTRY_BYTES + CHECKSUM_BYTES];
    ByteBuffer out = ByteBuffer.wrap(bytes);
    for (AbortedTransaction transaction : all) {
      out.putShort(VERSION).putLong(transaction.producerId()).putLong(transaction.firstOffset());
      out.putLong(transaction.lastOffset()).putLong(transaction.lastStableOffset());
    }
    out.putInt(checksum(bytes));
    return bytes;
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws IllegalArgumentException when it is damaged
   */
  static AbortedIndex decode(byte[] bytes) {
    int n = (bytes.length - CHECKSUM_BYTES) / ENTRY_BYTES;
    if (bytes.length != n * ENTRY_BYTES + CHECKSUM_BYTES) {
      throw new IllegalArgumentException(
          "it has "
              + bytes.length
              + " bytes, not a multiple of "
              + ENTRY_BYTES
              + " plus a checksum");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (in.getInt(n * ENTRY_BYTES) != checksum(bytes)) {
      throw new IllegalArgumentException("its checksum is wrong");
    }
    AbortedIndex index = new AbortedIndex();
    for (int i = 0; i < n; i++) {
      short version = in.getShort();
      if (version != VERSION) {
        throw new IllegalArgumentException(
            "an entry has version " + version + ", expected " + VERSION);
      }
      index.add(new AbortedTransaction(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
    }
    return index;
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length - CHECKSUM_BYTES);
    return (int) crc.getValue();
  }
}

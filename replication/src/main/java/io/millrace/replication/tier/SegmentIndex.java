package io.millrace.replication.tier;

import io.millrace.log.AbortedTransaction;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Divides an uploaded segment into blocks of whole batches. A block has its own checksum, because a
 * batch's CRC covers neither its offset nor its leader epoch.
 *
 * @param aborted every aborted transaction with records in the segment, by its first offset. So a
 *     read needs neither later segments nor the local log
 */
record SegmentIndex(List<Block> blocks, List<AbortedTransaction> aborted) {
  private static final int STORED_BLOCK_BYTES = 28;
  private static final int STORED_TRANSACTION_BYTES = 32;

  /**
   * @param endOffset one past its last record
   */
  record Block(int position, int size, long endOffset, long maxTimestamp, int checksum) {
    int endPosition() {
      return position + size;
    }

    boolean matches(ByteBuffer bytes) {
      CRC32C crc = new CRC32C();
      crc.update(bytes.duplicate());
      return (int) crc.getValue() == checksum;
    }

    private void write(DataOutputStream out) throws IOException {
      out.writeInt(position);
      out.writeInt(size);
      out.writeLong(endOffset);
      out.writeLong(maxTimestamp);
      out.writeInt(checksum);
    }
  }

  /**
   * The blocks from an offset on that fit into {@code maxBytes}. The first one is included even if
   * it is larger.
   */
  List<Block> blocksFrom(long offset, int maxBytes) {
    int first = firstWhere(block -> block.endOffset > offset);
    if (first == blocks.size()) {
      return List.of();
    }
    long limit = (long) blocks.get(first).position + maxBytes;
    return blocks.subList(
        first, Math.max(first + 1, firstWhere(block -> block.endPosition() > limit)));
  }

  Block blockAt(long position) {
    return blocks.get(firstWhere(block -> block.endPosition() > position));
  }

  List<AbortedTransaction> abortedBetween(long from, long to) {
    return aborted.stream()
        .takeWhile(transaction -> transaction.firstOffset() < to)
        .filter(transaction -> transaction.lastOffset() >= from)
        .toList();
  }

  /** The producers whose transaction is open at the end of the segment, and was aborted later. */
  List<Long> abortingAt(long endOffset) {
    return aborted.stream()
        .filter(transaction -> transaction.lastOffset() >= endOffset)
        .map(AbortedTransaction::producerId)
        .toList();
  }

  long maxTimestamp() {
    return blocks.stream().mapToLong(Block::maxTimestamp).max().orElse(-1);
  }

  private int firstWhere(Predicate<Block> holdsFromThereOn) {
    int low = 0;
    int high = blocks.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (holdsFromThereOn.test(blocks.get(middle))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  void write(DataOutputStream out) throws IOException {
    ObjectFormat.writeList(blocks, out, Block::write);
    writeAborted(aborted, out);
  }

  static void writeAborted(List<AbortedTransaction> aborted, DataOutputStream out)
      throws IOException {
    ObjectFormat.writeList(
        aborted,
        out,
        (transaction, to) -> {
          to.writeLong(transaction.producerId());
          to.writeLong(transaction.firstOffset());
          to.writeLong(transaction.lastOffset());
          to.writeLong(transaction.lastStableOffset());
        });
  }

  int storedBytes() {
    return STORED_BLOCK_BYTES * blocks.size() + STORED_TRANSACTION_BYTES * aborted.size();
  }

  static SegmentIndex read(DataInputStream in) throws IOException {
    return new SegmentIndex(ObjectFormat.readList(in, SegmentIndex::readBlock), readAborted(in));
  }

  /** Reads the blocks in which reads between two offsets begin, and their aborted transactions. */
  static SegmentIndex readPart(DataInputStream in, long from, long to) throws IOException {
    List<Block> blocks = new ArrayList<>();
    long end = from;
    for (int left = in.readInt(); left > 0; left--) {
      Block block = readBlock(in);
      if (block.endOffset > from && end < to) {
        blocks.add(block);
        end = block.endOffset;
      }
    }
    List<AbortedTransaction> aborted = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      AbortedTransaction transaction = readTransaction(in);
      if (transaction.firstOffset() < end && transaction.lastOffset() >= from) {
        aborted.add(transaction);
      }
    }
    return new SegmentIndex(List.copyOf(blocks), List.copyOf(aborted));
  }

  static List<AbortedTransaction> readAborted(DataInputStream in) throws IOException {
    return ObjectFormat.readList(in, SegmentIndex::readTransaction);
  }

  private static Block readBlock(DataInputStream in) throws IOException {
    return new Block(in.readInt(), in.readInt(), in.readLong(), in.readLong(), in.readInt());
  }

  private static AbortedTransaction readTransaction(DataInputStream in) throws IOException {
    return new AbortedTransaction(in.readLong(), in.readLong(), in.readLong(), in.readLong());
  }
}

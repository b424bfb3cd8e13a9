package io.millrace.protocol.record;

import java.io.IOException;
import java.io.InputStream;

/**
 * Reads a format that is decompressed block by block, with one block in memory at a time. Not
 * thread-safe.
 */
abstract class BlockInputStream extends InputStream {

  /** The current block, up to {@link #limit}. */
  byte[] block = new byte[0];

  int limit;
  private int position;

  /**
   * Decompresses the next non-empty block into {@link #block} and sets {@link #limit} to its size.
   * Returns false at the end.
   */
  abstract boolean nextBlock() throws IOException;

  private boolean isAtEnd() throws IOException {
    if (position < limit) {
      return false;
    }
    position = 0;
    limit = 0;
    return !nextBlock();
  }

  @Override
  public int read() throws IOException {
    return isAtEnd() ? -1 : block[position++] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (isAtEnd()) {
      return -1;
    }
    int count = Math.min(length, limit - position);
    System.arraycopy(block, position, target, offset, count);
    position += count;
    return count;
  }
}

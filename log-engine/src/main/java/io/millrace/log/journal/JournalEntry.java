package io.millrace.log.journal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The header of an entry in a frame: where its bytes belong.
 *
 * <pre>
 *   nameLength:2 | directory | segment:8 | position:8 | size:4 | bytes
 * </pre>
 *
 * @param directory the name of the log's directory
 * @param segment the base offset of the segment; -1 in a release, which cancels all earlier entries
 *     of the log
 * @param position where the bytes begin in the segment's file
 * @param size how many bytes follow
 */
public record JournalEntry(String directory, long segment, long position, int size) {

  private static final int FIXED_BYTES = 22;

  static JournalEntry release(String directory) {
    return new JournalEntry(directory, -1, 0, 0);
  }

  static JournalEntry read(ByteBuffer frame) {
    byte[] name = new byte[frame.getShort()];
    frame.get(name);
    return new JournalEntry(
        new String(name, StandardCharsets.US_ASCII),
        frame.getLong(),
        frame.getLong(),
        frame.getInt());
  }

  void write(ByteBuffer frame) {
    frame.putShort((short) directory.length()).put(directory.getBytes(StandardCharsets.US_ASCII));
    frame.putLong(segment).putLong(position).putInt(size);
  }

  boolean isRelease() {
    return segment < 0;
  }

  int bytesInFrame() {
    return FIXED_BYTES + directory.length() + size;
  }
}

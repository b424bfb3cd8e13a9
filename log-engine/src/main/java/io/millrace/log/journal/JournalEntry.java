package io.millrace.log.journal;

import java.io.IOException;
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
 *     of the log; -2 in the creation of a log, whose bytes are the topic id
 * @param position where the bytes begin in the segment's file
 * @param size how many bytes follow
 */
public record JournalEntry(String directory, long segment, long position, int size) {

  static final long CREATION = -2;
  private static final long RELEASE = -1;
  private static final int FIXED_BYTES = 22;

  static JournalEntry release(String directory) {
    return new JournalEntry(directory, RELEASE, 0, 0);
  }

  public static JournalEntry creation(String directory) {
    return new JournalEntry(directory, CREATION, 0, 2 * Long.BYTES);
  }

  /** Leaves the frame at the entry's bytes. */
  static JournalEntry read(ByteBuffer frame) throws IOException {
    int available = frame.remaining() - FIXED_BYTES;
    int nameLength = available < 0 ? -1 : frame.getShort();
    if (nameLength < 0 || nameLength > available) {
      throw new IOException("a frame of the journal ends within the header of an entry");
    }
    byte[] name = new byte[nameLength];
    frame.get(name);
    JournalEntry entry =
        new JournalEntry(
            new String(name, StandardCharsets.US_ASCII),
            frame.getLong(),
            frame.getLong(),
            frame.getInt());
    if (entry.segment < CREATION
        || entry.position < 0
        || entry.size < (entry.segment == CREATION ? 2 * Long.BYTES : 0)
        || entry.size > frame.remaining()) {
      throw new IOException("the journal has an invalid entry: " + entry);
    }
    return entry;
  }

  void write(ByteBuffer frame) {
    frame.putShort((short) directory.length()).put(directory.getBytes(StandardCharsets.US_ASCII));
    frame.putLong(segment).putLong(position).putInt(size);
  }

  boolean isRelease() {
    return segment == RELEASE;
  }

  int bytesInFrame() {
    return FIXED_BYTES + directory.length() + size;
  }
}

package io.millrace.connect.hosted;

import java.io.IOException;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * A place in a file. The file is recognized by its content, which still works after it has been
 * renamed, copied or compressed.
 *
 * @param head LENGTH-CHECKSUM of its first bytes; empty if any file will do
 * @param tail START-LENGTH-CHECKSUM of the bytes that were read last, because files can begin
 *     alike; may be empty
 * @param modified its time of modification when it was last seen, in milliseconds
 */
record FileOffset(long position, String head, String tail, long modified) {
  static final FileOffset START = new FileOffset(0, "", "", Long.MAX_VALUE);

  private static final int SAMPLE_BYTES = 4096;

  /** The bytes of a file. */
  interface Content {
    /** Returns fewer bytes if the file ends. */
    byte[] read(long from, int length) throws IOException;
  }

  static FileOffset of(Map<String, Object> stored) {
    return new FileOffset(
        ((Number) stored.getOrDefault("position", 0)).longValue(),
        stored.getOrDefault("head", "").toString(),
        stored.getOrDefault("tail", "").toString(),
        ((Number) stored.getOrDefault("modified", START.modified)).longValue());
  }

  Map<String, Object> toMap() {
    return Map.of("position", position, "head", head, "tail", tail, "modified", modified);
  }

  FileOffset advance(Content file, long end) throws IOException {
    int length = (int) Math.min(end, SAMPLE_BYTES);
    return new FileOffset(
        end,
        checksum(file.read(0, length)),
        (end - length) + "-" + checksum(file.read(end - length, length)),
        modified);
  }

  FileOffset at(long newPosition) {
    return new FileOffset(newPosition, head, tail, modified);
  }

  FileOffset modifiedAt(long millis) {
    return new FileOffset(position, head, tail, millis);
  }

  boolean identifiesFile() {
    return !head.isEmpty() || !tail.isEmpty();
  }

  boolean belongsTo(Content file) throws IOException {
    return (head.isEmpty() || has(file, "0-" + head)) && (tail.isEmpty() || has(file, tail));
  }

  /** Whether the file begins like ours, but ends before this place. */
  boolean isBeyond(Content file) throws IOException {
    return !head.isEmpty()
        && position > 0
        && has(file, "0-" + head)
        && file.read(position - 1, 1).length == 0;
  }

  private static boolean has(Content file, String sample) throws IOException {
    String[] parts = sample.split("-", -1);
    byte[] bytes =
        file.read(Long.parseLong(parts[0]), Math.min(Integer.parseInt(parts[1]), SAMPLE_BYTES));
    return sample.equals(parts[0] + "-" + checksum(bytes));
  }

  private static String checksum(byte[] bytes) {
    CRC32 checksum = new CRC32();
    checksum.update(bytes);
    return bytes.length + "-" + Long.toHexString(checksum.getValue());
  }
}

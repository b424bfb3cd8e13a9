package io.millrace.connect.hosted;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the lines of a file as it grows and is rotated. A file is recognized by its head, a
 * checksum of its first bytes, which works after a restart and also for a rotation by copying.
 */
final class FollowedFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedFile.class);

  private static final int HEAD_BYTES = 4096;
  private static final int READ_BYTES = 1 << 20;
  private static final int LINE_BYTES_MAX = 16 << 20;

  /** For how many reads the file may be missing, as it is in the middle of a rotation. */
  private static final int MISSES_MAX = 50;

  private final Path path;
  private long position;
  private String head;
  private int missesLeft;

  /** Stays open, so that the rest of a deleted file can be read. */
  private @Nullable FileChannel current;

  /** A line, with the head of its file and the position after it. */
  record Line(String text, String head, long end) {}

  /**
   * @param head empty if any file will do
   */
  FollowedFile(Path path, long position, String head) {
    this.path = path;
    this.position = position;
    this.head = head;
  }

  /** Returns the next complete lines, if there are any. */
  List<Line> read(int count) throws IOException {
    if (continueIn(path)) {
      missesLeft = MISSES_MAX;
      return lines(count, false);
    }
    // The writer may go on with the old file until it has written to the new one.
    boolean hasSuccessor = path.toFile().length() > 0;
    boolean hasOld = (current != null && isSame(current)) || findRotated();
    List<Line> rest = hasOld ? lines(count, hasSuccessor) : List.of();
    if (rest.isEmpty() && hasSuccessor) {
      if (!hasOld) {
        LOG.warn(
            "{} was replaced, and anything after byte {} of the old file is gone", path, position);
      }
      position = 0;
      head = "";
      return continueIn(path) ? lines(count, false) : List.of();
    }
    if (rest.isEmpty() && !Files.exists(path) && missesLeft-- <= 0) {
      throw new NoSuchFileException(path.toString());
    }
    return rest;
  }

  /** Looks for app.log among names such as app.log.1 and app-monday.log. */
  private boolean findRotated() throws IOException {
    String stem = path.getFileName().toString().replaceFirst("(?<=.)\\.[^.]*$", "");
    try (Stream<Path> files = Files.list(requireNonNull(path.toAbsolutePath().getParent()))) {
      for (Path file :
          files
              .filter(found -> found.getFileName().toString().startsWith(stem))
              .sorted(Comparator.comparingLong(found -> -found.toFile().lastModified()))
              .toList()) {
        if (!head.isEmpty()
            && Files.isRegularFile(file)
            && Files.isReadable(file)
            && continueIn(file)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean continueIn(Path file) throws IOException {
    FileChannel unused = null;
    try {
      FileChannel opened = FileChannel.open(file);
      unused = opened;
      if (!isSame(opened)) {
        return false;
      }
      unused = current;
      current = opened;
      return true;
    } catch (NoSuchFileException e) {
      return false;
    } finally {
      if (unused != null) {
        unused.close();
      }
    }
  }

  private boolean isSame(FileChannel file) throws IOException {
    return file.size() >= position
        && (head.isEmpty()
            || head.equals(headOf(file, Long.parseLong(head.replaceFirst("-.*", "")))));
  }

  private static String headOf(FileChannel file, long length) throws IOException {
    byte[] first = bytes(file, 0, (int) Math.min(length, HEAD_BYTES));
    CRC32 checksum = new CRC32();
    checksum.update(first);
    return first.length + "-" + Long.toHexString(checksum.getValue());
  }

  /**
   * @param isFinished whether the end of the file also ends a line
   */
  private List<Line> lines(int count, boolean isFinished) throws IOException {
    FileChannel file = requireNonNull(current);
    for (int length = READ_BYTES; length <= LINE_BYTES_MAX; length *= 2) {
      byte[] bytes = bytes(file, position, length);
      if (bytes.length > 0) {
        head = headOf(file, position + bytes.length);
      }
      List<Line> lines = split(bytes, count, isFinished && bytes.length < length);
      if (!lines.isEmpty() || bytes.length < length) {
        return lines;
      }
    }
    throw new DataException(
        "the line at byte "
            + position
            + " of "
            + path
            + " is longer than "
            + LINE_BYTES_MAX
            + " bytes");
  }

  /** Splits at LF, CR LF and CR, and moves the position past the lines. */
  private List<Line> split(byte[] bytes, int count, boolean isLast) {
    List<Line> lines = new ArrayList<>();
    int start = 0;
    for (int next = 1; next <= bytes.length && lines.size() < count; next++) {
      if (bytes[next - 1] == '\n'
          || (next == bytes.length ? isLast : bytes[next - 1] == '\r' && bytes[next] != '\n')) {
        int end = next;
        while (end > start && (bytes[end - 1] == '\n' || bytes[end - 1] == '\r')) {
          end--;
        }
        lines.add(new Line(new String(bytes, start, end - start, UTF_8), head, position + next));
        start = next;
      }
    }
    position += start;
    return lines;
  }

  private static byte[] bytes(FileChannel file, long from, int limit) throws IOException {
    return Channels.newInputStream(file.position(from)).readNBytes(limit);
  }

  @Override
  public void close() throws IOException {
    if (current != null) {
      current.close();
    }
  }
}

package io.millrace.log.journal;

import io.millrace.log.storage.LogFile;
import io.millrace.log.storage.LogStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of the two files of a {@link Journal}. It is overwritten repeatedly, so a flush rarely has to
 * change its size.
 *
 * <pre>
 *   frame:        crc32c:4 | length:4 | stamp:8 | content | padding to the end of a block
 *   header:       two equal frames with the content version:4 | generation:8 | running:1
 * </pre>
 *
 * <p>The content of any other frame is {@linkplain JournalEntry entries}, which may be {@linkplain
 * FrameCompressor compressed}.
 *
 * <p>Only a header that a running node writes has the last byte; earlier releases ignore it.
 *
 * <p>No two frames share a block, so a torn write cannot damage an earlier frame. Only frames with
 * the stamp of the header count. The stamp is random, so a producer cannot put bytes into a record
 * that would later pass for a frame.
 *
 * <p>One thread at a time. Methods wait for the disk.
 */
final class JournalFile implements Closeable {

  private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);

  static final int MAX_FRAME_BYTES = 1 << 20;

  private static final int BLOCK_BYTES = 4096;
  private static final int HEADER_BYTES = 2 * BLOCK_BYTES;
  private static final int LENGTH_AT = 4;
  private static final int STAMP_AT = 8;
  private static final int CONTENT_AT = 16;
  private static final int VERSION = 1;
  private static final ByteBuffer ZEROS = aligned(64 * BLOCK_BYTES);
  private static final SecureRandom STAMPS = new SecureRandom();

  /** Gets the entries of a frame, which are valid during the call. */
  interface FrameVisitor {
    void visit(ByteBuffer entries) throws IOException;
  }

  private final LogFile file;
  private final String path;

  /** The same file without the page cache, which saves a copy; null if that is not possible. */
  private volatile @Nullable LogFile direct;

  /**
   * Not on the heap. For direct I/O, the JDK would copy it to a cached buffer that it cannot free,
   * and a later read or write of the same thread would fail.
   */
  private final ByteBuffer header = aligned(BLOCK_BYTES);

  private boolean directWorks;
  private long generation = -1;
  private long stamp;
  private long end;

  /** By how much compression has shortened the frames. */
  private long savedBytes;

  /** The file has only zeros from here on. */
  private long writtenEnd;

  private boolean damaged;
  private boolean running;
  private boolean endsBadly;

  JournalFile(LogStorage storage, String name) throws IOException {
    this.file = storage.open(name, true);
    this.direct = storage.openDirect(name);
    this.path = storage.describe() + "/" + name;
  }

  /** An empty frame of the maximum size, aligned for direct I/O. */
  static ByteBuffer newFrame() {
    return begin(aligned(MAX_FRAME_BYTES));
  }

  private static ByteBuffer aligned(int bytes) {
    return ByteBuffer.allocateDirect(bytes + BLOCK_BYTES - 1).alignedSlice(BLOCK_BYTES);
  }

  /** Prepares a buffer for the content of a frame. */
  static ByteBuffer begin(ByteBuffer frame) {
    return frame.clear().position(CONTENT_AT);
  }

  static boolean isEmpty(ByteBuffer frame) {
    return frame.position() == CONTENT_AT;
  }

  /** The file with the larger generation has the later frames; -1 if the file is not in use. */
  long generation() {
    return generation;
  }

  /** Whether the header or a frame before the last one was missing when the file was read. */
  boolean wasDamaged() {
    return damaged;
  }

  /** Whether no clean stop has emptied the file. False if that is not known. */
  boolean isRunning() {
    return running;
  }

  /** Treats the file as one without a header. */
  void discard() {
    generation = -1;
    damaged = true;
  }

  String path() {
    return path;
  }

  /** The size without compression, which is what emptying the file or a replay has to write. */
  long usedBytes() {
    return end + savedBytes;
  }

  long savedBytes() {
    return savedBytes;
  }

  /** Drops all frames, durably. */
  void reset(long nextGeneration, boolean keepsRunning) throws IOException {
    running = keepsRunning;
    generation = nextGeneration;
    stamp = STAMPS.nextLong();
    writeHeader();
  }

  private void writeHeader() throws IOException {
    end = 0;
    savedBytes = 0;
    while (end < HEADER_BYTES) {
      begin(header).putInt(VERSION).putLong(generation);
      append(running ? header.put((byte) 1) : header);
    }
  }

  /** Gives unused space back to the file system. */
  void shrink() throws IOException {
    file.truncate(end);
    writtenEnd = end;
  }

  boolean hasDroppedFrames() {
    return writtenEnd > end;
  }

  /** Overwrites the last dropped frames. After a truncation, each flush would allocate blocks. */
  void eraseSome() throws IOException {
    long from = Math.max(end, writtenEnd - ZEROS.capacity());
    write(ZEROS.slice(0, (int) (writtenEnd - from)), from);
    writtenEnd = from;
  }

  /** Any thread. */
  void force() throws IOException {
    Objects.requireNonNullElse(direct, file).force();
  }

  /** Writes the buffer up to its position as a frame, and flushes it. */
  void append(ByteBuffer frame) throws IOException {
    int length = frame.position();
    frame.putInt(LENGTH_AT, length).putLong(STAMP_AT, stamp);
    frame.putInt(0, checksum(frame, length));
    // Whole blocks, because the kernel would first read the rest of a block that is not in memory.
    frame.limit(padded(length));
    frame.put(
        length, ZEROS, 0, frame.remaining()); // the buffer still has records of earlier frames
    write(frame.position(0), end).force();
    end += padded(length);
    writtenEnd = Math.max(writtenEnd, end);
  }

  /** Like {@link #append}, for a {@link #newFrame}. */
  void appendCompressed(ByteBuffer frame, FrameCompressor compressor) throws IOException {
    int size = frame.position();
    int length =
        size <= BLOCK_BYTES // it cannot shrink, and says nothing about larger frames
            ? size
            : CONTENT_AT + compressor.compress(frame.slice(CONTENT_AT, size - CONTENT_AT));
    append(frame.position(length));
    savedBytes += padded(size) - padded(length);
  }

  /** Returns the handle that was written, because some file systems flush each one separately. */
  private LogFile write(ByteBuffer blocks, long position) throws IOException {
    LogFile uncached = direct;
    if (uncached != null) {
      try {
        uncached.write(blocks, position);
        directWorks = true;
        return uncached;
      } catch (IOException e) {
        if (directWorks) {
          throw e;
        }
        // Some file systems need larger blocks, or refuse direct I/O only at the first write.
        LOG.info(
            "using the page cache instead of direct I/O path={} because={}", path, e.getMessage());
        direct = null;
        uncached.close();
      }
    }
    file.write(blocks.position(0), position);
    return file;
  }

  /** Reads the header. A file without a valid one counts as empty. */
  void open() throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(BLOCK_BYTES);
    for (int position = 0; position < HEADER_BYTES; position += BLOCK_BYTES) {
      file.read(frame.clear(), position);
      stamp = frame.getLong(STAMP_AT);
      if (read(frame, position)) {
        int version = frame.getInt();
        if (version != VERSION) {
          throw new IOException(
              path
                  + " has version "
                  + version
                  + ", but this release reads only version "
                  + VERSION);
        }
        generation = frame.getLong();
        running = frame.hasRemaining();
        writeHeader(); // after a kill or a failed flush, it may be in memory only
        return;
      }
    }
    damaged = true;
  }

  /** Visits the other frames in order, and skips damaged ones. New frames follow the last. */
  void forEachFrame(FrameVisitor visitor) throws IOException {
    long size = file.size();
    damaged |= size % BLOCK_BYTES != 0; // cut short, because all writes are whole blocks
    if (generation < 0 || size <= HEADER_BYTES) {
      return;
    }
    ByteBuffer frame = ByteBuffer.allocate((int) Math.min(size, MAX_FRAME_BYTES));
    long position = HEADER_BYTES;
    end = HEADER_BYTES;
    while (position < size) {
      if (read(frame, position)) {
        damaged |= position > end;
        position += padded(frame.limit());
        end = position;
        visitor.visit(FrameCompressor.entriesOf(frame));
      } else {
        endsBadly = position == end ? hasStamp(position) : endsBadly;
        position += BLOCK_BYTES;
      }
    }
  }

  /** Whether the last frame that was visited is followed by one that is incomplete or damaged. */
  boolean endsBadly() {
    return endsBadly;
  }

  private boolean hasStamp(long position) throws IOException {
    ByteBuffer start = ByteBuffer.allocate(CONTENT_AT);
    return file.read(start, position) == CONTENT_AT && start.getLong(STAMP_AT) == stamp;
  }

  /**
   * Whether a valid frame begins at a position. If so, the buffer's remaining bytes are its
   * content.
   */
  private boolean read(ByteBuffer frame, long position) throws IOException {
    if (file.read(frame.clear().limit(CONTENT_AT), position) < CONTENT_AT) {
      return false;
    }
    int length = frame.getInt(LENGTH_AT);
    if (frame.getLong(STAMP_AT) != stamp || length <= CONTENT_AT || length > frame.capacity()) {
      return false;
    }
    file.read(frame.limit(length), position + CONTENT_AT);
    boolean valid = !frame.hasRemaining() && frame.getInt(0) == checksum(frame, length);
    frame.position(CONTENT_AT);
    return valid;
  }

  private static int checksum(ByteBuffer frame, int length) {
    CRC32C crc = new CRC32C();
    crc.update(frame.slice(LENGTH_AT, length - LENGTH_AT));
    return (int) crc.getValue();
  }

  private static int padded(int length) {
    return (length + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
  }

  @Override
  public void close() throws IOException {
    LogFile uncached = direct;
    try (file) {
      if (uncached != null) {
        uncached.close();
      }
    }
  }
}

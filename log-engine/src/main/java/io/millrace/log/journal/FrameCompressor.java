package io.millrace.log.journal;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.CorruptRecordsException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compresses the entries of a frame, so that their second copy takes less of a disk's bandwidth.
 *
 * <pre>
 *   compressed content:   -1:2 | zstd frame with the entries
 * </pre>
 *
 * <p>No entry begins with a negative number. So a release that does not know this format refuses
 * the journal and keeps it.
 *
 * <p>One thread at a time.
 */
final class FrameCompressor {

  private static final Logger LOG = LoggerFactory.getLogger(FrameCompressor.class);

  private static final short MARK = -1;
  private static final int LEVEL = 1;

  /** Entries that keep more of their size are not worth the time. */
  private static final double MAX_RATIO = 0.75;

  /** So that batches which their producers have compressed cost almost nothing. */
  private static final int FRAMES_SKIPPED_AFTER_MISS = 63;

  private long framesToSkip;

  /**
   * Compresses the entries in place, unless they or those of a recent frame hardly shrink.
   *
   * @param entries a direct buffer
   * @return how many bytes at its beginning are now the content
   */
  int compress(ByteBuffer entries) {
    int size = entries.capacity();
    if (framesToSkip > 0) {
      framesToSkip--;
      return size;
    }
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer compressed = arena.allocate(Zstd.compressBound(size)).asByteBuffer();
      int length = Short.BYTES + Zstd.compress(compressed, entries.duplicate(), LEVEL);
      if (length <= MAX_RATIO * size) {
        entries.putShort(MARK).put(compressed.flip());
        return length;
      }
      framesToSkip = FRAMES_SKIPPED_AFTER_MISS;
    } catch (LinkageError | ZstdException e) {
      LOG.warn(
          "the journal is not compressed until the next start, because zstd has failed; {}",
          Compression.ZSTD.loadAdvice(),
          e);
      framesToSkip = Long.MAX_VALUE;
    }
    return size;
  }

  /** The entries in the content of a frame, whether it is compressed or not. */
  static ByteBuffer entriesOf(ByteBuffer content) throws IOException {
    if (content.remaining() < Short.BYTES || content.getShort(content.position()) != MARK) {
      return content;
    }
    try {
      return Compression.ZSTD.decompress(
          content.position(content.position() + Short.BYTES), JournalFile.MAX_FRAME_BYTES);
    } catch (CorruptRecordsException | IllegalStateException e) {
      throw new IOException("cannot decompress a frame of the journal: " + e.getMessage(), e);
    }
  }
}

package io.millrace.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A write failed because the disk is full. Flushed data is still safe, so the directory may be
 * reopened once there is space, unlike after a failed flush or any other failure.
 */
public final class DiskFullException extends IOException {

  private static final long serialVersionUID = 1;

  /** A file system can refuse a write while it reports a few free blocks. */
  private static final long NEARLY_FULL_BYTES = 1 << 20;

  /** No call reveals an exceeded quota, so the launcher turns off the translation of this text. */
  private static final String QUOTA = "quota exceeded";

  public DiskFullException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /**
   * Wraps a failure, as this exception if the disk is full. Java reports no error number.
   *
   * @param usableBytes what is left, negative when not known
   */
  static IOException of(String message, IOException cause, long usableBytes) {
    String said =
        String.valueOf(
            cause instanceof FileSystemException known ? known.getReason() : cause.getMessage());
    boolean full =
        (usableBytes >= 0 && usableBytes < NEARLY_FULL_BYTES)
            || said.equals(noSpaceText())
            || said.toLowerCase(Locale.ROOT).contains(QUOTA);
    return full ? new DiskFullException(message, cause) : new IOException(message, cause);
  }

  /** How this system words the error, which it also gives when no inodes are left. */
  private static String noSpaceText() {
    try (FileChannel alwaysFull =
        FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      alwaysFull.write(ByteBuffer.allocate(1));
    } catch (IOException e) {
      if (!(e instanceof FileSystemException)) { // from the write, so the device exists
        return String.valueOf(e.getMessage());
      }
    }
    return "No space left on device";
  }
}

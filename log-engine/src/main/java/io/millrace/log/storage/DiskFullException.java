package io.millrace.log.storage;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A write failed because the disk is full. Flushed data is still safe, so the directory may be
 * reopened once there is space, unlike after a failed flush or any other failure.
 */
public final class DiskFullException extends IOException {

  private static final long serialVersionUID = 1;

  private static final List<String> SIGNS = List.of("No space left", "quota exceeded");

  public DiskFullException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /**
   * Wraps a failure, as this exception if the disk is full. The system's error message is
   * localized, so the free space is checked as well.
   *
   * @param usableBytes what is left, negative when not known
   */
  static IOException of(String message, IOException cause, long usableBytes) {
    String said = String.valueOf(cause.getMessage());
    boolean full = usableBytes == 0 || SIGNS.stream().anyMatch(said::contains);
    return full ? new DiskFullException(message, cause) : new IOException(message, cause);
  }
}

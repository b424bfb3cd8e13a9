package io.millrace.log.storage;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * The process may not open another file now. Nothing was written or lost, so the call can be
 * repeated.
 */
public final class TooManyOpenFilesException extends IOException {

  private static final long serialVersionUID = 1;

  /** How long to wait before the next attempt. */
  public static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  public TooManyOpenFilesException(String path, Throwable cause) {
    super(
        "cannot open "
            + path
            + ": the process has too many open files, raise its limit (ulimit -n)",
        cause);
  }

  /** Converts a failure to open a file to this exception, if the limit was the cause. */
  static IOException of(String path, IOException cause) {
    return DescriptorShortage.OF_PROCESS.caused(cause)
        ? new TooManyOpenFilesException(path, cause)
        : cause;
  }
}

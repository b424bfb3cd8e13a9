package io.millrace.log.storage;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * Keeps new logs from using the last file descriptors of the process. Without them, existing logs
 * could not roll, and no operator could connect to delete a topic. Thread-safe.
 */
final class SpareDescriptors {
  static final SpareDescriptors OF_PROCESS = new SpareDescriptors(SpareDescriptors::beyondReserve);

  /** Counting takes long, so a count is valid for at most this many logs. */
  private static final int LOGS_PER_COUNT = 256;

  private final LongSupplier count;
  private long left;

  /**
   * @param count how many descriptors are free beyond the reserve
   */
  SpareDescriptors(LongSupplier count) {
    this.count = count;
  }

  /** Takes a descriptor for the new log at this path. */
  synchronized void take(String path) throws TooManyOpenFilesException {
    if (left <= 0) {
      left = Math.min(count.getAsLong(), LOGS_PER_COUNT);
    }
    if (left <= 0) {
      throw new TooManyOpenFilesException(path, new IOException("only the reserve is left"));
    }
    left--;
  }

  private static long beyondReserve() {
    if (!(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix)) {
      return Long.MAX_VALUE;
    }
    try {
      long limit = unix.getMaxFileDescriptorCount();
      return limit < 0
          ? Long.MAX_VALUE
          : limit - Math.min(limit / 8, 1_024) - unix.getOpenFileDescriptorCount();
    } catch (InternalError noneLeft) { // counting needs a descriptor too
      return 0;
    }
  }
}

package io.millrace.log.storage;

import com.sun.management.UnixOperatingSystemMXBean;
import io.millrace.concurrent.Clock;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * Keeps new logs from using the last file descriptors of the process. Without them, existing logs
 * could not roll, and no operator could connect to delete a topic. Thread-safe.
 */
final class SpareDescriptors {
  static final SpareDescriptors OF_PROCESS =
      new SpareDescriptors(SpareDescriptors::beyondReserve, Clock.system());

  /** Counting takes long, so a count is valid for this time. */
  private static final long VALID_NANOS = 1_000_000_000L;

  private final LongSupplier count;
  private final Clock clock;
  private long left;
  private long countedNanos;

  /**
   * @param count how many descriptors are free beyond the reserve
   */
  SpareDescriptors(LongSupplier count, Clock clock) {
    this.clock = clock;
    this.countedNanos = clock.monotonicNanos() - VALID_NANOS;
    this.count = count;
  }

  /** Takes a descriptor for the new log at this path. */
  synchronized void take(String path) throws TooManyOpenFilesException {
    long now = clock.monotonicNanos();
    if (now - countedNanos >= VALID_NANOS) {
      left = count.getAsLong();
      countedNanos = now;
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

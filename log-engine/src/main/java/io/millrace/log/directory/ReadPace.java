package io.millrace.log.directory;

import java.util.concurrent.TimeUnit;

/**
 * The rule that slows the disk reads of consumers while producers wait for slow flushes. See
 * docs/design/log.md#reads-from-disk. The append loop notes the flushes, and any thread the reads.
 */
final class ReadPace {
  private static final long SLOW_FLUSH_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A producer whose records make smaller passes than this keeps up, even with slow flushes. */
  private static final int LARGE_PASS_BYTES = 64 << 10;

  /** With this factor, the pace settles where slow flushes take a tenth of the time. */
  private static final int RECOVERY_PER_SLOW_FLUSH = 10;

  /** The time from the slowest pace to none, once the flushes are quick. */
  private static final long FULL_RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** At the slowest pace, the interval is at most this many times the duration of a read. */
  private static final int MAX_INTERVAL_IN_READS = 4;

  /** Reads may always outrun the writes by this factor, so that a lagging consumer catches up. */
  private static final double MIN_READS_PER_WRITE = 1.25;

  private volatile long recoveredAtNanos;
  private volatile long writtenBytesPerSecond;
  private volatile long longestIntervalNanos;

  ReadPace(long nowNanos) {
    this.recoveredAtNanos = nowNanos;
  }

  void noteFlush(long bytes, long tookNanos, long nowNanos) {
    if (tookNanos >= SLOW_FLUSH_NANOS && bytes >= LARGE_PASS_BYTES) {
      long recovery = recoveryNanos(nowNanos) + RECOVERY_PER_SLOW_FLUSH * tookNanos;
      recoveredAtNanos = nowNanos + Math.min(FULL_RECOVERY_NANOS, recovery);
    }
  }

  void noteWriteRate(long bytesPerSecond) {
    writtenBytesPerSecond = bytesPerSecond;
  }

  void noteRead(int bytes, long tookNanos) {
    if (bytes > 0) {
      double atWriteRate = 1e9 * bytes / (MIN_READS_PER_WRITE * writtenBytesPerSecond);
      longestIntervalNanos =
          (long) Math.min(atWriteRate, (double) MAX_INTERVAL_IN_READS * tookNanos);
    }
  }

  /** The time from the start of one read to the start of the next; 0 while flushes are quick. */
  long intervalNanos(long nowNanos) {
    return (long) ((double) recoveryNanos(nowNanos) / FULL_RECOVERY_NANOS * longestIntervalNanos);
  }

  private long recoveryNanos(long nowNanos) {
    return Math.max(0, recoveredAtNanos - nowNanos);
  }
}

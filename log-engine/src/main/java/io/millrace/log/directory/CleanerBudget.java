package io.millrace.log.directory;

import io.millrace.concurrent.Clock;
import io.millrace.log.CleanerConfig;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limits for all cleanings of a node: memory for keys, and bytes per second. Thread-safe,
 * without locks.
 */
final class CleanerBudget {

  /** A limit above this means unlimited. */
  private static final double UNLIMITED = 1e15;

  private static final long MIN_MEMORY = 1024;

  private final CleanerConfig config;
  private final Clock clock;
  private final AtomicLong memoryUsed = new AtomicLong();
  private final AtomicLong freeAtNanos;
  private volatile double lastRate;

  CleanerBudget(CleanerConfig config, Clock clock) {
    this.config = config;
    this.clock = clock;
    this.freeAtNanos = new AtomicLong(clock.monotonicNanos());
  }

  /** What one cleaning may hold at most. */
  long memoryPerCleaning() {
    long bytes = Math.min(config.currentBufferBytes().getAsLong(), config.room().getAsLong());
    return Math.max(MIN_MEMORY, bytes / Math.max(1, config.activeThreads().getAsInt()));
  }

  boolean takeMemory(long bytes) {
    while (true) {
      long used = memoryUsed.get();
      if (bytes > config.currentBufferBytes().getAsLong() - used) {
        return false;
      }
      if (memoryUsed.compareAndSet(used, used + bytes)) {
        return true;
      }
    }
  }

  void giveMemoryBack(long bytes) {
    memoryUsed.addAndGet(-bytes);
  }

  /** How long to pause after some bytes were read or written. */
  long restNanos(long bytes) {
    double bytesPerSecond = config.ioMaxBytesPerSecond().getAsDouble();
    if (bytesPerSecond != lastRate) { // forget what was counted at the old rate
      lastRate = bytesPerSecond;
      freeAtNanos.set(clock.monotonicNanos());
    }
    if (bytesPerSecond > UNLIMITED) {
      return 0;
    }
    long cost = (long) (bytes * 1e9 / bytesPerSecond);
    long now = clock.monotonicNanos();
    long free = freeAtNanos.updateAndGet(at -> (at - now > 0 ? at : now) + cost);
    return Math.max(0, free - now);
  }
}

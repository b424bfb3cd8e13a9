package io.millrace.log.directory;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.EventLoop;
import io.millrace.log.DiskDelay;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Measures the flushes that acknowledgements wait for, including one that never returns. The
 * expected time for the amount of data is subtracted, so that a busy disk does not look faulty.
 *
 * <p>A share is the part of a flush pass that one flush loop runs. Only one thread updates it at a
 * time. One thread takes the samples.
 */
final class DiskTimer {
  /** The time allowed per flushed byte, which corresponds to 20 MB/s. */
  private static final long NANOS_PER_BYTE = 50;

  /**
   * How long the append loop must be unresponsive to count as blocked. Shorter delays are more
   * likely caused by queued tasks.
   */
  private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long NOT_WAITING = Long.MIN_VALUE;

  private final Clock clock;
  private final EventLoop appendLoop;
  private final AtomicLongArray dueNanos;
  private final AtomicLong longest = new AtomicLong(DiskDelay.IDLE);
  private volatile long allowanceNanos;
  private volatile boolean loopAnswered = true;
  private long loopAskedNanos;

  DiskTimer(Clock clock, EventLoop appendLoop, int shares) {
    this.clock = clock;
    this.appendLoop = appendLoop;
    this.dueNanos = new AtomicLongArray(shares);
    this.loopAskedNanos = clock.monotonicNanos();
    for (int share = 0; share < shares; share++) {
      shareEnded(share);
    }
  }

  void passBegins(int shares, long bytes) {
    allowanceNanos = bytes * NANOS_PER_BYTE;
    long due = clock.monotonicNanos() + allowanceNanos;
    for (int share = 0; share < shares; share++) {
      dueNanos.setRelease(share, due);
    }
  }

  /** Records the delay of a finished flush, and starts timing the share's next one. */
  void flushed(int share) {
    long now = clock.monotonicNanos();
    long due = dueNanos.getAcquire(share);
    long late = due == NOT_WAITING ? 0 : Math.max(0, now - due);
    longest.accumulateAndGet(late, Math::max);
    dueNanos.setRelease(share, now + allowanceNanos);
  }

  void shareEnded(int share) {
    dueNanos.setRelease(share, NOT_WAITING);
  }

  DiskDelay sample(String directory) {
    long now = clock.monotonicNanos();
    long pending = blockedNanos(now);
    for (int share = 0; share < dueNanos.length(); share++) {
      long due = dueNanos.getAcquire(share);
      if (due != NOT_WAITING) {
        pending = Math.max(pending, now - due);
      }
    }
    return new DiskDelay(directory, longest.getAndSet(DiskDelay.IDLE), pending);
  }

  /**
   * How long the append loop has been blocked, or 0. It is checked separately, because no flush
   * begins while the loop hangs in a write.
   */
  private long blockedNanos(long now) {
    long waited = now - loopAskedNanos;
    if (waited < BLOCKED_NANOS) {
      return 0;
    }
    if (!loopAnswered) {
      return waited;
    }
    loopAskedNanos = now;
    loopAnswered = false;
    if (!appendLoop.tryExecute(() -> loopAnswered = true)) {
      loopAnswered = true; // the queue is full, so a later sample asks again
    }
    return 0;
  }
}

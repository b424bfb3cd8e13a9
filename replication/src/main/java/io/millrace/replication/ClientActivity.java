package io.millrace.replication;

import io.millrace.concurrent.Clock;

/**
 * Tracks whether clients are using this broker's replicas, in which case a move could delay them.
 * Any thread.
 */
public final class ClientActivity {

  private static final long IDLE_AFTER_NANOS = 500_000_000;

  /**
   * The minimum time between updates, so that threads do not write to the same cache line for each
   * request.
   */
  private static final long PRECISION_NANOS = 10_000_000;

  private final Clock clock;

  /** Threads that race here write nearly the same value. */
  private volatile long lastNanos;

  ClientActivity(Clock clock) {
    this.clock = clock;
    this.lastNanos = clock.monotonicNanos();
  }

  /** Called when a consumer has read records, or an in-sync replica has stored some. */
  void note() {
    long now = clock.monotonicNanos();
    if (now - lastNanos > PRECISION_NANOS) {
      lastNanos = now;
    }
  }

  boolean isIdle() {
    return clock.monotonicNanos() - lastNanos > IDLE_AFTER_NANOS;
  }
}

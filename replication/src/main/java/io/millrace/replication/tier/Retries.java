package io.millrace.replication.tier;

/** A backoff for work that keeps failing, counted in ticks. Only one thread changes it. */
final class Retries {
  private static final long MAX_PAUSE_MS = 15_000;

  private final long maxTicks;
  private long pauseTicks;
  private long ticksLeft;
  private volatile boolean failing;

  Retries(long tickMs) {
    this.maxTicks = MAX_PAUSE_MS / tickMs;
  }

  void ended(boolean failed) {
    failing = failed;
    pauseTicks = failed ? Math.min(maxTicks, pauseTicks + 1 + pauseTicks / 4) : 0;
    ticksLeft = pauseTicks;
  }

  /** Counts a tick, and returns whether the work may run. */
  boolean tick() {
    return --ticksLeft <= 0;
  }

  /** Whether the last attempt failed. Any thread. */
  boolean isFailing() {
    return failing;
  }
}

package io.millrace.tools.scripts;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The time for which a script waits for a cluster that is still starting. */
final class Deadline {
  private static final Duration PAUSE = Duration.ofMillis(300);

  private final long endNanos;

  Deadline(Duration wait) {
    endNanos = System.nanoTime() + wait.toNanos();
  }

  Duration left() {
    return Duration.ofNanos(endNanos - System.nanoTime());
  }

  /** Waits a moment, and returns whether there is time for another attempt. */
  boolean pause() {
    LockSupport.parkNanos(PAUSE.toNanos());
    return !left().isNegative();
  }
}

package io.millrace.replication;

import java.util.concurrent.TimeUnit;

/**
 * The rule that tells from the latency of a broker's writes whether the broker has capacity to
 * spare for moves. See docs/design/controller.md#the-pace-of-a-move.
 *
 * <p>Time is divided into windows. Each cycle of windows begins with a lull, in which busy brokers
 * keep moves at their slowest pace and measure the usual latency. The windows follow the wall
 * clock, so that all brokers have their lull together.
 *
 * @param window the last window that had writes
 * @param isLight whether no write was waiting for most of that window
 * @param latest the writes of that window
 * @param usual the writes of the lull in that window's cycle
 */
record Headroom(long window, boolean isLight, Writes latest, Writes usual) {

  static final Headroom UNUSED = new Headroom(0, true, Writes.NONE, Writes.NONE);

  static final long WINDOW_MILLIS = 250;

  private static final int WINDOWS_PER_CYCLE = 40;
  private static final int WINDOWS_PER_LULL = 4;

  /** A single window without completed writes can also mean that the writes are very slow. */
  private static final int WINDOWS_UNTIL_UNUSED = 4;

  private static final long LIGHT_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(WINDOW_MILLIS) / 2;

  /** Producers that saturate a broker have a high latency. Doubling it would halve their rate. */
  private static final long MAX_RISE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** A number of completed writes, and the sum of their latencies. */
  record Writes(long count, long nanos) {
    static final Writes NONE = new Writes(0, 0);

    Writes plus(Writes other) {
      return new Writes(count + other.count, nanos + other.nanos);
    }

    Writes minus(Writes other) {
      return new Writes(count - other.count, nanos - other.nanos);
    }

    long meanNanos() {
      return nanos / Math.max(1, count);
    }
  }

  static long windowAt(long wallMillis) {
    return Math.floorDiv(wallMillis, WINDOW_MILLIS);
  }

  static boolean isLull(long window) {
    return Math.floorMod(window, WINDOWS_PER_CYCLE) < WINDOWS_PER_LULL;
  }

  /** Adds the writes of a window that has ended. */
  Headroom after(long ended, Writes writes) {
    if (writes.count() == 0) {
      return this;
    }
    boolean wasLight = writes.nanos() <= LIGHT_WAIT_NANOS;
    Writes known = ended / WINDOWS_PER_CYCLE == window / WINDOWS_PER_CYCLE ? usual : Writes.NONE;
    if (!isLull(ended)) {
      return new Headroom(ended, wasLight, writes, known);
    }
    // Earlier fetches still delay the writes in the first window of a lull. A load that the lull
    // has made light must not end the lull.
    return new Headroom(
        ended, wasLight && isLight, writes, isLull(ended - 1) ? known.plus(writes) : known);
  }

  /** Whether moves may become faster in the current window. Otherwise they must slow down. */
  boolean existsIn(long current) {
    if (isLight || Math.abs(current - window) > WINDOWS_UNTIL_UNUSED) {
      return true;
    }
    long rise = latest.meanNanos() - usual.meanNanos();
    return !isLull(current) && rise <= Math.min(usual.meanNanos(), MAX_RISE_NANOS);
  }
}

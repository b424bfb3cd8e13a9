package io.millrace.replication;

import io.millrace.concurrent.Clock;
import io.millrace.replication.Headroom.Writes;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures the work of this broker that moves yield to: the writes of clients, and urgent moves.
 * Any thread.
 */
public final class ClientActivity {

  /** This is longer than any pause between the fetches of a move. */
  private static final long URGENT_FOR_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * @param before the totals when this window began
   * @param headroom the result of the earlier windows
   * @param hadWaiting whether producers were waiting when this window began
   * @param isStalled whether producers waited throughout the window before, and no write completed
   */
  private record Window(
      long number,
      long endNanos,
      Writes before,
      Headroom headroom,
      boolean hadWaiting,
      boolean isStalled) {}

  private final Clock clock;

  // Only differences of these totals are used, so an overflow does no harm.
  private final LongAdder writes = new LongAdder();
  private final LongAdder waitedNanos = new LongAdder();

  private final LongAdder waiting = new LongAdder();
  private final AtomicReference<Window> window;
  private volatile long urgentUntilNanos;

  ClientActivity(Clock clock) {
    this.clock = clock;
    long now = clock.monotonicNanos();
    this.window =
        new AtomicReference<>(new Window(0, now, Writes.NONE, Headroom.UNUSED, false, false));
    this.urgentUntilNanos = now;
  }

  /** Called when a leader answers a write, or an in-sync follower has flushed a write. */
  void noteWrite(long appendedNanos) {
    long now = clock.monotonicNanos();
    advanceTo(now);
    writes.increment();
    waitedNanos.add(now - appendedNanos);
  }

  /** Changes the number of writes that wait for the answer of a leader on this broker. */
  void addWaiting(int change) {
    waiting.add(change);
  }

  boolean hasHeadroom() {
    Window current = advanceTo(clock.monotonicNanos());
    return !current.isStalled() && current.headroom().existsIn(current.number());
  }

  void noteUrgentCopy() {
    urgentUntilNanos = clock.monotonicNanos() + URGENT_FOR_NANOS;
  }

  /** Whether an urgent move or a catch-up is making progress. A stuck copy holds up no move. */
  boolean copiesUrgently() {
    return clock.monotonicNanos() - urgentUntilNanos < 0;
  }

  private Window advanceTo(long nowNanos) {
    Window last = Objects.requireNonNull(window.get());
    if (nowNanos - last.endNanos() < 0) {
      return last;
    }
    long wallMillis = clock.wallMillis();
    long number = Headroom.windowAt(wallMillis);
    long millisLeft = (number + 1) * Headroom.WINDOW_MILLIS - wallMillis;
    Writes totals = new Writes(writes.sum(), waitedNanos.sum());
    Writes completed = totals.minus(last.before());
    boolean hasWaiting = waiting.sum() > 0;
    Window next =
        new Window(
            number,
            // One more millisecond ensures that the wall clock is in the next window by then.
            nowNanos + TimeUnit.MILLISECONDS.toNanos(millisLeft + 1),
            totals,
            last.headroom().after(last.number(), completed),
            hasWaiting,
            last.hadWaiting() && hasWaiting && completed.count() == 0);
    window.compareAndSet(last, next); // a thread that wins this race has nearly the same values
    return next;
  }
}

package io.millrace.replication;

import io.millrace.concurrent.Clock;
import io.millrace.replication.Headroom.Writes;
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
   */
  private record Window(long number, long endNanos, Writes before, Headroom headroom) {}

  private final Clock clock;

  // Only differences of these totals are used, so an overflow does no harm.
  private final LongAdder writes = new LongAdder();
  private final LongAdder waitedNanos = new LongAdder();

  private final AtomicReference<Window> window;
  private volatile long urgentUntilNanos;

  ClientActivity(Clock clock) {
    this.clock = clock;
    long now = clock.monotonicNanos();
    this.window = new AtomicReference<>(new Window(0, now, Writes.NONE, Headroom.UNUSED));
    this.urgentUntilNanos = now;
  }

  /** Called when a leader answers a write, or an in-sync follower has flushed a write. */
  void noteWrite(long appendedNanos) {
    long now = clock.monotonicNanos();
    advanceTo(now);
    writes.increment();
    waitedNanos.add(now - appendedNanos);
  }

  boolean hasHeadroom() {
    Window current = advanceTo(clock.monotonicNanos());
    return current.headroom().existsIn(current.number());
  }

  void noteUrgentCopy() {
    urgentUntilNanos = clock.monotonicNanos() + URGENT_FOR_NANOS;
  }

  /** Whether an urgent move is making progress. A move that is stuck holds up no other move. */
  boolean copiesUrgently() {
    return clock.monotonicNanos() - urgentUntilNanos < 0;
  }

  private Window advanceTo(long nowNanos) {
    Window last = window.get();
    if (nowNanos - last.endNanos() < 0) {
      return last;
    }
    long wallMillis = clock.wallMillis();
    long number = Headroom.windowAt(wallMillis);
    long millisLeft = (number + 1) * Headroom.WINDOW_MILLIS - wallMillis;
    Writes totals = new Writes(writes.sum(), waitedNanos.sum());
    Window next =
        new Window(
            number,
            // One more millisecond ensures that the wall clock is in the next window by then.
            nowNanos + TimeUnit.MILLISECONDS.toNanos(millisLeft + 1),
            totals,
            last.headroom().after(last.number(), totals.minus(last.before())));
    window.compareAndSet(last, next); // a thread that wins this race has nearly the same values
    return next;
  }
}

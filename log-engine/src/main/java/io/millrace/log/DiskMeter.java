package io.millrace.log;

import io.millrace.common.concurrent.Clock;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The load of one disk: which classes of work use it, and how long producers wait. All pacing reads
 * this meter; see docs/design/pacing.md.
 *
 * <p>Any thread; takes no lock. The first caller after the end of a window evaluates that window,
 * so an idle disk needs no timer.
 */
@SuppressWarnings("EnumOrdinal") // the ordinals only index an array in memory
public final class DiskMeter {

  /** The classes of work. */
  public enum Work {
    /** Appends of leaders and of followers that are in sync. */
    PRODUCERS,
    /** Appends of followers that catch up, and of urgent moves. */
    CATCH_UP,
    /** Loads of records that have left the page cache, for consumers and for followers. */
    READERS,
    /** Other moves, compaction and the scrubber. */
    BACKGROUND
  }

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * For how long a class of work counts as active after its last progress. This is longer than any
   * pause of paced work.
   */
  private static final long ACTIVE_NANOS = 2 * SECOND_NANOS;

  private static final long SLOW_PASS_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** Smaller flush passes cause no pressure: their producers keep up even if flushes are slow. */
  private static final int LARGE_PASS_BYTES = 64 << 10;

  /**
   * Each slow pass extends the pressure by this multiple of its duration, so the pressure settles
   * where slow passes take a tenth of the time.
   */
  private static final int PRESSURE_PER_SLOW_PASS = 10;

  /** A flush pass this long shows that records are queueing for the disk, even if it is small. */
  private static final long LONG_PASS_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A disk is the bottleneck if it has this pressure at the ends of so many windows in a row. */
  private static final double BOTTLENECK_PRESSURE = 0.25;

  private static final int BOTTLENECK_WINDOWS = 6;

  /** It counts as the bottleneck for this much longer, because a remedy takes the pressure away. */
  private static final long BOTTLENECK_NANOS = 20 * SECOND_NANOS;

  /** At full pressure, background work rests this many times as long as it has run. */
  private static final int MAX_REST_FACTOR = 3;

  /**
   * The state of the disk at the beginning of one window of {@link Headroom}.
   *
   * @param isStalled whether producers waited throughout the window before, and got no answer
   * @param pressed how many windows in a row have ended with the pressure of a bottleneck
   */
  private record Window(
      long number, Headroom headroom, boolean hadWaiting, boolean isStalled, long pressed) {}

  private final Clock clock;
  private final LongAdder journaledBytes = new LongAdder();
  private final LongAdder flushedBytes = new LongAdder();
  private final LongAdder otherBytes = new LongAdder();
  private final LongAdder fileFlushes = new LongAdder();
  private final LongAdder queuedNanos = new LongAdder();
  private final LongAdder answers = new LongAdder();
  private final LongAdder answerNanos = new LongAdder();
  private final LongAdder waiting = new LongAdder();
  private final AtomicLongArray activeUntilNanos = new AtomicLongArray(Work.values().length);
  private final AtomicLong windowEndNanos;
  private final AtomicLong pressureEndNanos;
  private final AtomicLong queueCountedNanos;
  private volatile Window window = new Window(0, Headroom.UNUSED, false, false, 0);
  private volatile long bottleneckEndNanos;
  private volatile long secondBeganNanos;
  private volatile Saturation saturation = Saturation.NONE;

  public DiskMeter(Clock clock) {
    this.clock = clock;
    long now = clock.monotonicNanos();
    this.windowEndNanos = new AtomicLong(now);
    this.pressureEndNanos = new AtomicLong(now);
    this.queueCountedNanos = new AtomicLong(now);
    this.bottleneckEndNanos = now;
    this.secondBeganNanos = now;
    Arrays.stream(Work.values()).forEach(work -> activeUntilNanos.set(work.ordinal(), now));
  }

  /** Counts bytes that were read or written. Those of producers count when they are flushed. */
  public void count(Work work, long bytes) {
    if (bytes > 0) {
      activeUntilNanos.set(work.ordinal(), advance() + ACTIVE_NANOS);
      otherBytes.add(work == Work.PRODUCERS ? 0 : bytes);
    }
  }

  /**
   * Counts a pass that has made records of producers durable.
   *
   * @param files how many files the pass has flushed; 0 for the journal
   * @param hasBacklog whether many more of their records wait for the disk
   */
  public void flushed(long bytes, int files, long tookNanos, boolean hasBacklog) {
    long now = advance();
    (files == 0 ? journaledBytes : flushedBytes).add(bytes);
    fileFlushes.add(files);
    if (hasBacklog || tookNanos >= LONG_PASS_NANOS) { // passes overlap, and the time counts once
      queuedNanos.add(Math.min(tookNanos, now - queueCountedNanos.getAndSet(now)));
    }
    if (tookNanos >= SLOW_PASS_NANOS && bytes >= LARGE_PASS_BYTES) {
      long more = PRESSURE_PER_SLOW_PASS * tookNanos;
      pressureEndNanos.updateAndGet(
          end -> now + Math.min(SECOND_NANOS, Math.max(0, end - now) + more));
    }
  }

  /** Called when a leader answers a write, or an in-sync follower has flushed a write. */
  public void answered(long appendedNanos) {
    answerNanos.add(advance() - appendedNanos);
    answers.increment();
  }

  /** Changes the number of writes that wait for the answer of a leader. */
  public void addWaiting(int change) {
    waiting.add(change);
  }

  /** How far producers fall behind their flushes, from 0 to 1. Falls to 0 within a second. */
  public double pressure() {
    return (double) Math.max(0, pressureEndNanos.get() - clock.monotonicNanos()) / SECOND_NANOS;
  }

  /** Whether producers have recently been under pressure for longer than one stall explains. */
  public boolean isBottleneck() {
    return advance() - bottleneckEndNanos < 0;
  }

  /**
   * Whether this class of work made progress recently. Stuck work counts as inactive, so that other
   * work does not yield to it.
   */
  public boolean isActive(Work work) {
    return clock.monotonicNanos() - activeUntilNanos.get(work.ordinal()) < 0;
  }

  /** The last complete second, as the same object until the next one is complete. */
  public DiskThroughput lastSecond() {
    advance();
    return saturation.second();
  }

  /**
   * The throughput of an average saturated second, if the disk has been saturated for a while;
   * otherwise null.
   */
  public @Nullable DiskThroughput lastingSaturation() {
    advance();
    Saturation now = saturation;
    return now.isLasting() ? now.average() : null;
  }

  /** Whether the disk has spare capacity, so that moves and background work may speed up. */
  public boolean hasHeadroom() {
    boolean isSaturated = lastSecond().isSaturated();
    Window now = window;
    return !isSaturated && !now.isStalled() && now.headroom().existsIn(now.number());
  }

  /** The pause after a step of background work, at most a second. */
  public long restNanos(long tookNanos) {
    double factor = MAX_REST_FACTOR * (hasHeadroom() && !isActive(Work.CATCH_UP) ? pressure() : 1);
    return Math.min(SECOND_NANOS, (long) (factor * tookNanos));
  }

  /** Ends the window if that is due, and returns the time. */
  private long advance() {
    long now = clock.monotonicNanos();
    long end = windowEndNanos.get();
    if (now - end >= 0) {
      long wallMillis = clock.wallMillis();
      long number = Headroom.windowAt(wallMillis);
      // The extra millisecond ensures that the wall clock has entered the next window when this one
      // ends.
      long millisLeft = (number + 1) * Headroom.WINDOW_MILLIS - wallMillis + 1;
      if (windowEndNanos.compareAndSet(end, now + TimeUnit.MILLISECONDS.toNanos(millisLeft))) {
        beginWindow(number, now);
      }
    }
    return now;
  }

  private void beginWindow(long number, long now) {
    Window last = window;
    long writes = answers.sumThenReset();
    Headroom headroom = last.headroom().after(last.number(), writes, answerNanos.sumThenReset());
    boolean waits = waiting.sum() > 0;
    boolean isStalled = last.hadWaiting() && waits && writes == 0;
    long pressed = pressure() >= BOTTLENECK_PRESSURE ? last.pressed() + 1 : 0;
    window = new Window(number, headroom, waits, isStalled, pressed);
    if (pressed >= BOTTLENECK_WINDOWS) {
      bottleneckEndNanos = now + BOTTLENECK_NANOS;
    }

    long nanos = now - secondBeganNanos;
    // A second has four windows. The first may have begun late, so nine tenths of a second suffice.
    if (nanos > SECOND_NANOS / 10 * 9) {
      secondBeganNanos = now;
      var second =
          new DiskThroughput(
              perSecond(journaledBytes, nanos),
              perSecond(flushedBytes, nanos),
              perSecond(fileFlushes, nanos),
              perSecond(otherBytes, nanos),
              false);
      Saturation before = saturation;
      saturation = before.after(second, queuedNanos.sumThenReset(), nanos);
    }
  }

  private static long perSecond(LongAdder count, long nanos) {
    return Math.round(count.sumThenReset() * 1e9 / nanos);
  }
}

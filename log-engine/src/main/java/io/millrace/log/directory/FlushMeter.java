package io.millrace.log.directory;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.log.DiskThroughput;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures the throughput of a directory in samples of about a second. Flushes end the samples, so
 * an idle directory needs no timer.
 */
@ConfinedTo("the append loop, except for lastingSaturation")
final class FlushMeter {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Equal replicas take turns at holding up their producers, so no disk has a queue all the time.
   */
  private static final double SATURATED_SHARE = 0.5;

  private static final double SECONDS_IN_SHARE = 4;

  /** Below this rate, a queue comes from a stall or from new logs, and not from the records. */
  private static final long MIN_SATURATED_BYTES = 1 << 20;

  /** Records queue behind a pass that takes this long, however few bytes it has. */
  private static final long LONG_PASS_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final double SAMPLES_IN_AVERAGE = 8;
  private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long OUTDATED_NANOS = TimeUnit.SECONDS.toNanos(15);

  private record Saturation(DiskThroughput throughput, long atNanos) {}

  private final Clock clock;
  private final Consumer<DiskThroughput> listener;
  private long beganNanos;
  private long updatedNanos;
  private boolean hasBacklog;
  private boolean isFlushing;
  private long backlogNanos;

  /** The share of the time in which records were queueing, as a moving average. */
  private double backlogShare;

  private long journaledBytes;
  private long flushedBytes;
  private long fileFlushes;

  /** The saturated time minus the other time, kept between 0 and {@link #LASTING_NANOS}. */
  private long saturatedNanos;

  /** A moving average, because single seconds of a saturated disk differ by a factor of three. */
  private DiskThroughput average = new DiskThroughput(0, 0, 0, false);

  private volatile @Nullable Saturation lasting;

  FlushMeter(Clock clock, Consumer<DiskThroughput> listener) {
    this.clock = clock;
    this.listener = listener;
    this.beganNanos = clock.monotonicNanos();
  }

  void journaled(long bytes) {
    journaledBytes += bytes;
  }

  void flushed(long bytes, int files) {
    flushedBytes += bytes;
    fileFlushes += files;
  }

  /** Notes whether a pass is running from now on, and whether records queue for the disk. */
  void setState(boolean flushes, boolean queues) {
    long now = clock.monotonicNanos();
    long elapsed = now - updatedNanos;
    backlogNanos += hasBacklog || (isFlushing && elapsed >= LONG_PASS_NANOS) ? elapsed : 0;
    updatedNanos = now;
    isFlushing = flushes;
    hasBacklog = queues;
    if (now - beganNanos >= SECOND_NANOS) {
      endSample(now);
    }
  }

  /** The recent throughput if the disk has been saturated for a while, and otherwise null. */
  @Nullable DiskThroughput lastingSaturation() {
    Saturation last = lasting;
    return last == null || clock.monotonicNanos() - last.atNanos > OUTDATED_NANOS
        ? null
        : last.throughput;
  }

  private void endSample(long now) {
    long nanos = now - beganNanos;
    double seconds = (double) nanos / SECOND_NANOS;
    backlogShare +=
        ((double) backlogNanos / nanos - backlogShare) * Math.min(1, seconds / SECONDS_IN_SHARE);
    boolean isSaturated =
        backlogShare >= SATURATED_SHARE
            && journaledBytes + flushedBytes >= MIN_SATURATED_BYTES * seconds;
    var sample =
        new DiskThroughput(
            Math.round(journaledBytes / seconds),
            Math.round(flushedBytes / seconds),
            Math.round(fileFlushes / seconds),
            isSaturated);
    average =
        new DiskThroughput(
            blend(average.journaledBytes(), sample.journaledBytes()),
            blend(average.flushedBytes(), sample.flushedBytes()),
            blend(average.fileFlushes(), sample.fileFlushes()),
            isSaturated);
    saturatedNanos = Math.max(0, saturatedNanos + (isSaturated ? nanos : -nanos));
    if (saturatedNanos >= LASTING_NANOS) {
      saturatedNanos = LASTING_NANOS;
      lasting = new Saturation(average, now);
    }
    beganNanos = now;
    backlogNanos = 0;
    journaledBytes = 0;
    flushedBytes = 0;
    fileFlushes = 0;
    listener.accept(sample);
  }

  private static long blend(long average, long latest) {
    return average + Math.round((latest - average) / SAMPLES_IN_AVERAGE);
  }
}

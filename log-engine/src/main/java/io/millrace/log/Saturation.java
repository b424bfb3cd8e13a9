package io.millrace.log;

import java.util.concurrent.TimeUnit;

/**
 * The rule that tells from the per-second samples of a {@link DiskMeter} whether producers saturate
 * a disk.
 *
 * @param queuedShare the share of the time in which records were queueing, as a moving average
 * @param average the moving average of the saturated seconds, because single seconds differ by a
 *     factor of three
 * @param nanos the saturated time minus the other time, kept between 0 and 30 s
 * @param isLasting whether that time has reached 30 s, and has not fallen below half since
 */
record Saturation(
    DiskThroughput second,
    double queuedShare,
    DiskThroughput average,
    long nanos,
    boolean isLasting) {

  private static final DiskThroughput IDLE = new DiskThroughput(0, 0, 0, 0, false);
  static final Saturation NONE = new Saturation(IDLE, 0, IDLE, 0, false);

  /**
   * A disk is saturated if records queue for this share of the time. The share is low because
   * equally fast replicas take turns at holding up producers, so no single disk has a queue all the
   * time.
   */
  private static final double SATURATED_SHARE = 0.5;

  /**
   * Below this many bytes a second, queueing is caused by a stall or by the creation of logs, not
   * by the volume of records.
   */
  private static final long MIN_SATURATED_BYTES = 1 << 20;

  private static final long SHARE_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(30);

  Saturation after(DiskThroughput counted, long queuedNanos, long elapsedNanos) {
    double rise = (queuedNanos - queuedShare * elapsedNanos) / Math.max(SHARE_NANOS, elapsedNanos);
    double share = queuedShare + rise;
    boolean isSaturated = share >= SATURATED_SHARE && counted.bytes() >= MIN_SATURATED_BYTES;
    long sum = Math.min(LASTING_NANOS, nanos + (isSaturated ? elapsedNanos : -elapsedNanos));
    return new Saturation(
        blend(second, counted, 1, isSaturated),
        share,
        isSaturated ? blend(average, counted, 8, true) : average,
        Math.max(0, sum),
        sum >= (isLasting ? LASTING_NANOS / 2 : LASTING_NANOS));
  }

  private static DiskThroughput blend(
      DiskThroughput old, DiskThroughput next, int seconds, boolean isSaturated) {
    return new DiskThroughput(
        old.journaledBytes() + (next.journaledBytes() - old.journaledBytes()) / seconds,
        old.flushedBytes() + (next.flushedBytes() - old.flushedBytes()) / seconds,
        old.fileFlushes() + (next.fileFlushes() - old.fileFlushes()) / seconds,
        next.otherBytes(),
        isSaturated);
  }
}

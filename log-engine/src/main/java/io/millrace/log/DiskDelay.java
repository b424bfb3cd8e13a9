package io.millrace.log;

/**
 * How long writes have waited for a log directory.
 *
 * @param finishedNanos the longest flush that has ended since the last sample; {@link #IDLE} if
 *     none has
 * @param pendingNanos how long the oldest unfinished work has taken so far; 0 if there is none
 */
public record DiskDelay(String directory, long finishedNanos, long pendingNanos) {
  public static final long IDLE = -1;
  public static final DiskDelay NONE = new DiskDelay("", IDLE, 0);

  /** The longer of the two times; {@link #IDLE} if the disk had no work. */
  public long nanos() {
    return pendingNanos > 0 ? Math.max(finishedNanos, pendingNanos) : finishedNanos;
  }
}

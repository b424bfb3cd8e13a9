package io.millrace.metadata.placement;

import io.millrace.api.Internal;
import io.millrace.metadata.image.Loss;

/**
 * How much of a partition one replica has. Pure.
 *
 * @param end one past its last durable record
 * @param lastEpoch the leader epoch of that record; -1 if the log has no records
 * @param lastEpochStart where that epoch begins
 * @param highWatermark may be a few seconds old after a crash
 */
@Internal
public record LogExtent(long end, int lastEpoch, long lastEpochStart, long highWatermark) {

  static final LogExtent EMPTY = new LogExtent(0, -1, 0, 0);

  /** A high watermark from before an unclean election no longer says what is committed. */
  LogExtent after(Loss loss) {
    return lastEpoch < loss.uncleanEpoch()
        ? new LogExtent(end, lastEpoch, lastEpochStart, 0)
        : this;
  }

  /** Whether this log has committed records beyond the end of the other. */
  boolean provesLossIn(LogExtent other) {
    return lastEpoch >= other.lastEpoch && highWatermark > other.end;
  }

  /** Whether this log is likely to have more committed records than the other. */
  boolean isBetterThan(LogExtent other) {
    if (lastEpoch < 0 || other.lastEpoch < 0 || lastEpoch == other.lastEpoch) {
      return end != other.end ? end > other.end : lastEpoch > other.lastEpoch;
    }
    return lastEpoch > other.lastEpoch ? !wasOverruledBy(other) : other.wasOverruledBy(this);
  }

  /**
   * A leader can commit the records of an older epoch without writing any itself. A newer epoch at
   * the same offsets is then a dead end.
   */
  private boolean wasOverruledBy(LogExtent older) {
    return highWatermark <= lastEpochStart && older.highWatermark > lastEpochStart;
  }
}

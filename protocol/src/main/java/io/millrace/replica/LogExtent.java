package io.millrace.replica;

import io.millrace.api.Internal;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much of a partition one replica has. Brokers send this record to the controller, so new
 * components go at the end. A broker of release 1.3.0 sends only the first four.
 *
 * @param end one past the last durable record
 * @param lastEpoch the leader epoch of that record; -1 if that is not known
 * @param lastEpochStart where that epoch begins
 * @param highWatermark may be a few seconds old after a crash
 * @param start the first offset that the replica would serve, from either tier
 * @param earlierEpochs the ends of the most recent epochs before the last one, by epoch
 * @param intact false if the log is damaged, or if nothing is known about damage
 */
@Internal
public record LogExtent(
    long end,
    int lastEpoch,
    long lastEpochStart,
    long highWatermark,
    long start,
    Map<Integer, Long> earlierEpochs,
    boolean intact) {

  public static final LogExtent EMPTY = endingAt(-1, 0, false);

  public LogExtent {
    earlierEpochs = Map.copyOf(earlierEpochs);
  }

  /** For a log whose high watermark and earlier epochs are not known. */
  public static LogExtent endingAt(int lastEpoch, long end, boolean intact) {
    return new LogExtent(end, lastEpoch, end, 0, 0, Map.of(), intact);
  }

  /** The same log, with the facts that show whether its last epoch is a dead end. */
  public LogExtent with(long lastEpochStart, long highWatermark) {
    return new LogExtent(
        end, lastEpoch, lastEpochStart, Math.min(highWatermark, end), start, earlierEpochs, intact);
  }

  /** The same log, with the first offset that it would serve. */
  public LogExtent startingAt(long start) {
    return new LogExtent(
        end, lastEpoch, lastEpochStart, highWatermark, start, earlierEpochs, intact);
  }

  /** The same log, with the ends of the most recent epochs before the last one. */
  public LogExtent withEarlierEpochs(Map<Integer, Long> ends) {
    return new LogExtent(end, lastEpoch, lastEpochStart, highWatermark, start, ends, intact);
  }

  /** The lowest offset that is known to have a newer epoch. The last epoch must be newer. */
  long firstOffsetAfter(int epoch) {
    TreeMap<Integer, Long> ends = new TreeMap<>(earlierEpochs);
    Map.Entry<Integer, Long> older = ends.floorEntry(epoch);
    if (older != null) {
      return Math.min(older.getValue(), lastEpochStart); // an emptied log starts at its end
    }
    return ends.isEmpty() ? lastEpochStart : ends.firstEntry().getValue() - 1;
  }

  /** A copy with a high watermark of 0, for a log whose high watermark cannot be trusted. */
  public LogExtent withoutHighWatermark() {
    return new LogExtent(end, lastEpoch, lastEpochStart, 0, start, earlierEpochs, intact);
  }

  /** Whether this log has committed records beyond the end of the other log. */
  public boolean provesLossIn(LogExtent other) {
    return lastEpoch >= other.lastEpoch && highWatermark > other.end;
  }

  /**
   * Whether this log can stand in for a shorter log: it has all the records of that log, and none
   * that were deleted there.
   */
  public boolean continues(LogExtent shorter) {
    long sharedEnd =
        lastEpoch == shorter.lastEpoch ? end : earlierEpochs.getOrDefault(shorter.lastEpoch, 0L);
    return intact && start >= shorter.start && end > shorter.end && sharedEnd >= shorter.end;
  }
}

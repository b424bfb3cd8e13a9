package io.millrace.log.producer;

import io.millrace.log.AppendTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Condenses the ages of a log's producers into a few {@link AppendTime}s. Pure. */
final class AppendTimes {
  /** Producers that were active within so short a time are not told apart. */
  private static final long PRECISION_MS = 60_000;

  private static final int MAX_PERIODS = 144;

  private record Period(long firstOffset, long newestMs) {
    Period with(Period other) {
      return new Period(
          Math.min(firstOffset, other.firstOffset), Math.max(newestMs, other.newestMs));
    }
  }

  private AppendTimes() {}

  /** The newest first. They make no producer older than it is, even after a change of the clock. */
  static List<AppendTime> of(Collection<ProducerEntry> entries) {
    var activity = entries.stream().mapToLong(entry -> entry.lastActiveMs).summaryStatistics();
    long periodMs = Math.max(PRECISION_MS, (activity.getMax() - activity.getMin()) / MAX_PERIODS);
    Map<Long, Period> byAge = new TreeMap<>();
    long end = 0;
    for (ProducerEntry entry : entries) {
      byAge.merge(
          (activity.getMax() - entry.lastActiveMs) / periodMs,
          new Period(entry.lastOffset, entry.lastActiveMs),
          Period::with);
      end = Math.max(end, entry.lastOffset + 1);
    }
    List<AppendTime> times = new ArrayList<>();
    for (Period period : byAge.values()) {
      if (period.firstOffset < end) {
        times.add(new AppendTime(end, period.newestMs));
        end = period.firstOffset;
      }
    }
    return List.copyOf(times);
  }

  /** Makes the producers as old as the times say. */
  static void backdate(Collection<ProducerEntry> entries, List<AppendTime> times) {
    TreeMap<Long, Long> byEnd = new TreeMap<>();
    times.forEach(time -> byEnd.put(time.endOffset(), time.wallMillis()));
    for (ProducerEntry entry : entries) {
      Map.Entry<Long, Long> time = byEnd.higherEntry(entry.lastOffset);
      if (time != null && entry.lastOffset >= 0) {
        entry.lastActiveMs = Math.min(entry.lastActiveMs, time.getValue());
      }
    }
  }
}

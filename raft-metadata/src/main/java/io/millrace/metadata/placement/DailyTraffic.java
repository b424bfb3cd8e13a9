package io.millrace.metadata.placement;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.placement.AutomaticMoves.Sizes;
import io.millrace.protocol.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Remembers yesterday's traffic, so that leaders do not follow a daily cycle back and forth. The
 * first day begins with the first sample. Confined to one thread.
 */
final class DailyTraffic {
  private static final long DAY_NANOS = TimeUnit.DAYS.toNanos(1);

  /** A day was a cycle if no more than this share of the traffic differs between its two ends. */
  private static final double CYCLE_TOLERANCE = 0.2;

  /** The traffic of a topic's partitions in one day. */
  private static final class Samples {
    final long[] sums;
    final long[] peaks;
    final long[] first;
    int count;

    Samples(int partitions) {
      sums = new long[partitions];
      peaks = new long[partitions];
      first = new long[partitions];
    }
  }

  private Map<Uuid, Samples> today = new HashMap<>();
  private Map<Uuid, Samples> yesterday = Map.of();
  private long dayBeganNanos;

  void sample(MetadataImage image, Sizes traffic, long now) {
    if (today.isEmpty() || now - dayBeganNanos >= DAY_NANOS) {
      yesterday = today;
      today = new HashMap<>();
      dayBeganNanos = now;
    }
    today.keySet().removeIf(id -> image.topics().topic(id) == null);
    for (TopicImage topic : image.topics().byId().values()) {
      int partitions = topic.partitions().size();
      Samples samples = today.get(topic.id());
      if (samples == null || samples.sums.length != partitions) {
        samples = new Samples(partitions);
        today.put(topic.id(), samples);
      }
      samples.count++;
      for (int i = 0; i < partitions; i++) {
        long rate = traffic.of(topic.id(), i);
        samples.sums[i] += rate;
        samples.first[i] = samples.count == 1 ? rate : samples.first[i];
        samples.peaks[i] = Math.max(samples.peaks[i], rate);
      }
    }
  }

  boolean knowsYesterday() {
    return !yesterday.isEmpty();
  }

  /** Whether the traffic is about what it was when yesterday began. */
  boolean closesCycle(Sizes traffic) {
    long total = 0;
    long difference = 0;
    for (var topic : yesterday.entrySet()) {
      long[] first = topic.getValue().first;
      for (int i = 0; i < first.length; i++) {
        total += first[i];
        difference += Math.abs(traffic.of(topic.getKey(), i) - first[i]);
      }
    }
    return total > 0 && difference <= total * CYCLE_TOLERANCE;
  }

  long averageYesterday(Uuid topic, int partition) {
    Samples samples = yesterday.get(topic);
    return samples == null || partition >= samples.sums.length
        ? 0
        : samples.sums[partition] / samples.count;
  }

  long peakYesterday(Uuid topic, int partition) {
    Samples samples = yesterday.get(topic);
    return samples == null || partition >= samples.peaks.length ? 0 : samples.peaks[partition];
  }
}

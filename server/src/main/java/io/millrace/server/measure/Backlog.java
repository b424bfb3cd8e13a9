package io.millrace.server.measure;

import io.millrace.api.Internal;
import io.millrace.server.metrics.Metric;

/**
 * What one group has not yet processed of one topic.
 *
 * @param ageMs of the first such record; 0 if there is none, or {@link #UNKNOWN}
 * @param overdueMs the greatest known age of a record that is not delayed on purpose
 * @param stalled whether a queue's dead letters or look-ahead make no progress
 */
public record Backlog(
    String group,
    String topic,
    boolean isQueue,
    long records,
    long ageMs,
    long overdueMs,
    boolean stalled) {

  public static final long UNKNOWN = -1;

  /** Whether the group has nothing to do in the topic. */
  @Internal
  public boolean isIdle() {
    return records == 0 && !stalled;
  }

  /** Adds another partition. */
  Backlog plus(Backlog other) {
    long age = ageMs == UNKNOWN || other.ageMs == UNKNOWN ? UNKNOWN : Math.max(ageMs, other.ageMs);
    return new Backlog(
        group,
        topic,
        isQueue,
        records + other.records,
        age,
        Math.max(overdueMs, other.overdueMs),
        stalled || other.stalled);
  }

  public Metric.Sample sizeSample() {
    return (isQueue ? Metric.QUEUE_DEPTH_RECORDS : Metric.GROUP_LAG_RECORDS)
        .with(group, topic)
        .at(records);
  }

  public Metric.Sample ageSample() {
    return (isQueue ? Metric.QUEUE_OLDEST_AGE_SECONDS : Metric.GROUP_OLDEST_AGE_SECONDS)
        .with(group, topic)
        .at(ageMs);
  }
}

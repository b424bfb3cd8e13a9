package io.millrace.tools.groups;

import io.millrace.client.TopicPartition;
import java.util.Map;

/**
 * @deprecated use {@link io.millrace.client.report.ResetRule}
 */
@Deprecated
@FunctionalInterface
public interface ResetRule {
  long target(PartitionOffsets now);

  static ResetRule toEarliest() {
    return of(io.millrace.client.report.ResetRule.toEarliest());
  }

  static ResetRule toLatest() {
    return of(io.millrace.client.report.ResetRule.toLatest());
  }

  static ResetRule toCurrent() {
    return of(io.millrace.client.report.ResetRule.toCurrent());
  }

  static ResetRule toOffset(long offset) {
    return of(io.millrace.client.report.ResetRule.toOffset(offset));
  }

  static ResetRule shiftBy(long records) {
    return of(io.millrace.client.report.ResetRule.shiftBy(records));
  }

  static ResetRule toTime(Map<TopicPartition, Long> found) {
    return of(io.millrace.client.report.ResetRule.toTime(found));
  }

  static ResetRule toOffsets(Map<TopicPartition, Long> offsets) {
    return of(io.millrace.client.report.ResetRule.toOffsets(offsets));
  }

  private static ResetRule of(io.millrace.client.report.ResetRule rule) {
    return now -> rule.target(now.moved());
  }
}

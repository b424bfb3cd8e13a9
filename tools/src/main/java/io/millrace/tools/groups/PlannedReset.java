package io.millrace.tools.groups;

import io.millrace.client.TopicPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * @deprecated use {@link io.millrace.client.report.PlannedReset}
 */
@Deprecated
public record PlannedReset(TopicPartition partition, @Nullable Long from, long to, String note) {
  public static List<PlannedReset> plan(ResetRule rule, List<PartitionOffsets> partitions) {
    return partitions.stream()
        .flatMap(
            now ->
                io.millrace.client.report.PlannedReset.plan(
                    same -> rule.target(now), List.of(now.moved()))
                    .stream())
        .map(one -> new PlannedReset(one.partition(), one.from(), one.to(), one.note()))
        .toList();
  }

  public boolean isChange() {
    return moved().isChange();
  }

  public String difference() {
    return moved().difference();
  }

  private io.millrace.client.report.PlannedReset moved() {
    return new io.millrace.client.report.PlannedReset(partition, from, to, note);
  }
}

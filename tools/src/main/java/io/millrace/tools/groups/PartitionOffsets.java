package io.millrace.tools.groups;

import io.millrace.client.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * @deprecated use {@link io.millrace.client.report.PartitionOffsets}
 */
@Deprecated
public record PartitionOffsets(
    TopicPartition partition, @Nullable Long committed, long start, long end) {
  public PartitionOffsets {
    if (start > end) {
      throw new IllegalArgumentException(
          partition + " starts at " + start + ", after its end " + end);
    }
  }

  public long lag() {
    return moved().lag();
  }

  public long lost() {
    return moved().lost();
  }

  public long firstUnread() {
    return moved().firstUnread();
  }

  io.millrace.client.report.PartitionOffsets moved() {
    return new io.millrace.client.report.PartitionOffsets(partition, committed, start, end);
  }
}

package io.millrace.client.report;

import io.millrace.client.Admin;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.OffsetAndTimestamp;
import io.millrace.client.OffsetSpec;
import io.millrace.client.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of a group and of the log in a partition.
 *
 * @param committed null if nothing is committed
 * @param start the first offset in the log
 * @param end the offset after the last record
 */
public record PartitionOffsets(
    TopicPartition partition, @Nullable Long committed, long start, long end) {

  public PartitionOffsets {
    if (start > end) {
      throw new IllegalArgumentException(
          partition + " starts at " + start + ", after its end " + end);
    }
  }

  /**
   * The number of records after the committed offset. As in Kafka, this includes records that
   * retention has deleted, and is 0 if the log ends before the committed offset. If nothing is
   * committed, all records in the log count.
   */
  public long lag() {
    return Math.max(0, end - (committed == null ? start : committed));
  }

  /** The number of unread records that are no longer in the log. */
  public long lost() {
    return committed == null ? 0 : Math.max(0, Math.min(start, end) - committed);
  }

  /** The offset of the next record to read: the start of the log if nothing is committed. */
  public long firstUnread() {
    return committed == null ? start : Math.max(committed, start);
  }

  /** The same log with the offset of a group. */
  public PartitionOffsets withCommitted(@Nullable OffsetAndMetadata commit) {
    return new PartitionOffsets(partition, commit == null ? null : commit.offset(), start, end);
  }

  /** Start and end of the partitions whose leader answers in time; without committed offsets. */
  public static CompletableFuture<Map<TopicPartition, PartitionOffsets>> read(
      Admin admin, Collection<TopicPartition> partitions) {
    var starts = list(admin, partitions, OffsetSpec.earliest());
    var ends = list(admin, partitions, OffsetSpec.latest());
    Map<TopicPartition, CompletableFuture<PartitionOffsets>> both = new HashMap<>();
    starts.forEach(
        (partition, first) ->
            both.put(
                partition,
                first.thenCombine(
                    ends.get(partition),
                    (start, end) ->
                        new PartitionOffsets(
                            partition,
                            null,
                            Math.min(start.offset(), end.offset()),
                            end.offset()))));
    return PartialAnswers.of(both);
  }

  /** Asks for the same kind of offset in each partition. */
  public static Map<TopicPartition, CompletableFuture<OffsetAndTimestamp>> list(
      Admin admin, Collection<TopicPartition> partitions, OffsetSpec spec) {
    Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
    partitions.forEach(partition -> specs.put(partition, spec));
    return admin.listOffsets(specs);
  }
}

package io.millrace.client.report;

import io.millrace.client.Admin;
import io.millrace.client.GroupDescription;
import io.millrace.client.GroupMember;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What one group reads and has committed, from which its lag follows. */
final class GroupPositions {
  private final GroupDescription group;
  private final Map<TopicPartition, OffsetAndMetadata> committed;
  private final Map<TopicPartition, GroupMember> readers = new HashMap<>();
  private final Set<TopicPartition> known = new HashSet<>();

  GroupPositions(GroupDescription group, Map<TopicPartition, OffsetAndMetadata> committed) {
    this.group = group;
    this.committed = committed;
    for (GroupMember member : group.members()) {
      member.assignment().forEach(partition -> readers.put(partition, member));
    }
    known.addAll(committed.keySet());
    known.addAll(readers.keySet());
  }

  String id() {
    return group.groupId();
  }

  Set<String> topics() {
    return known.stream().map(TopicPartition::topic).collect(Collectors.toSet());
  }

  /**
   * A consumer group reads all partitions of its topics, even if it has not committed an offset for
   * each yet, or has no members. For a group that only holds offsets, only the partitions with
   * offsets are known.
   */
  Set<TopicPartition> partitions(Map<String, Integer> counts) {
    Set<TopicPartition> partitions = new TreeSet<>(known);
    if (!group.protocolType().isEmpty()) {
      for (String topic : topics()) {
        for (int i = 0; i < counts.getOrDefault(topic, 0); i++) {
          partitions.add(new TopicPartition(topic, i));
        }
      }
    }
    return partitions;
  }

  CompletableFuture<List<GroupLag.Row>> rows(
      Admin admin,
      Map<String, Integer> counts,
      Map<TopicPartition, PartitionOffsets> logs,
      LongSupplier nowMillis) {
    Set<TopicPartition> partitions = partitions(counts);
    Map<TopicPartition, PartitionOffsets> offsets = new HashMap<>();
    Map<TopicPartition, Long> unread = new HashMap<>();
    for (TopicPartition partition : partitions) {
      PartitionOffsets log = logs.get(partition);
      if (log != null) {
        PartitionOffsets now = log.withCommitted(committed.get(partition));
        offsets.put(partition, now);
        if (now.firstUnread() < now.end()) {
          unread.put(partition, now.firstUnread());
        }
      }
    }
    Map<TopicPartition, CompletableFuture<Long>> written =
        unread.isEmpty() ? Map.of() : admin.recordTimestamps(unread);
    return PartialAnswers.of(written)
        .thenApply(
            times ->
                partitions.stream()
                    .map(one -> row(one, offsets.get(one), times.getOrDefault(one, -1L), nowMillis))
                    .toList());
  }

  /**
   * @param written the time of the first unread record; -1 if it is unknown
   */
  private GroupLag.Row row(
      TopicPartition partition,
      @Nullable PartitionOffsets offsets,
      long written,
      LongSupplier nowMillis) {
    Long age = null;
    if (offsets != null && offsets.firstUnread() >= offsets.end()) {
      age = 0L;
    } else if (written >= 0) {
      age = Math.max(0, nowMillis.getAsLong() - written);
    }
    return new GroupLag.Row(
        partition, committed.get(partition), offsets, age, readers.get(partition));
  }
}

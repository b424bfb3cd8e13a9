package io.millrace.client.report;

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

  /** Only partitions without unread records have an age yet. */
  List<GroupLag.Row> rows(Map<String, Integer> counts, Map<TopicPartition, PartitionOffsets> logs) {
    return partitions(counts).stream().map(one -> row(one, logs.get(one))).toList();
  }

  private GroupLag.Row row(TopicPartition partition, @Nullable PartitionOffsets log) {
    OffsetAndMetadata commit = committed.get(partition);
    PartitionOffsets offsets = log == null ? null : log.withCommitted(commit);
    Long age = offsets != null && offsets.firstUnread() >= offsets.end() ? 0L : null;
    return new GroupLag.Row(partition, commit, offsets, age, readers.get(partition));
  }
}

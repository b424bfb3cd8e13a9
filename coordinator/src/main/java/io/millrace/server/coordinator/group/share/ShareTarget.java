package io.millrace.server.coordinator.group.share;

import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.Uuid;
import io.millrace.server.coordinator.group.record.PartitionSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The target assignment of a share group. Kept in memory only.
 *
 * @param epoch the group epoch that it was computed for
 * @param partitionCounts the subscribed topics that existed then
 */
record ShareTarget(
    int epoch, Map<Uuid, Integer> partitionCounts, Map<String, PartitionSet> byMember) {
  /** The target of a group that is new or has just been loaded. */
  static final ShareTarget NONE = new ShareTarget(-1, Map.of(), Map.of());

  /** The target for the group's epoch. */
  static ShareTarget compute(ShareGroup group, List<TopicImage> topics) {
    Map<String, Map<Uuid, Set<Integer>>> assigned = new HashMap<>();
    for (TopicImage topic : topics) {
      SortedMap<String, Set<Integer>> before = new TreeMap<>();
      group
          .members()
          .forEach(
              (memberId, member) -> {
                if (Collections.binarySearch(member.topics(), topic.name()) >= 0) {
                  PartitionSet had =
                      group
                          .target()
                          .byMember
                          .getOrDefault(memberId, group.current(memberId).assigned());
                  before.put(memberId, had.of(topic.id()));
                }
              });
      ShareAssignor.assign(topic.partitions().size(), before, topic.id().hashCode())
          .forEach(
              (memberId, partitions) ->
                  assigned
                      .computeIfAbsent(memberId, id -> new HashMap<>())
                      .put(topic.id(), partitions));
    }
    Map<String, PartitionSet> byMember = new HashMap<>();
    assigned.forEach((memberId, partitions) -> byMember.put(memberId, PartitionSet.of(partitions)));
    return new ShareTarget(group.epoch(), count(topics), byMember);
  }

  /** Whether it has exactly the partitions of these topics. */
  boolean covers(List<TopicImage> topics) {
    return partitionCounts.equals(count(topics));
  }

  PartitionSet of(String memberId) {
    return byMember.getOrDefault(memberId, PartitionSet.EMPTY);
  }

  private static Map<Uuid, Integer> count(List<TopicImage> topics) {
    return topics.stream()
        .collect(Collectors.toMap(TopicImage::id, topic -> topic.partitions().size()));
  }
}

package io.millrace.link.sync;

import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicPartition;
import io.millrace.link.sync.Observation.Listed;
import io.millrace.link.sync.SafeOffsets.Offset;
import io.millrace.link.sync.SafeOffsets.Place;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a failover must do about one group, so that it skips no input. {@link #of} is pure.
 *
 * @param write takes the group to its safe offsets
 * @param needsChoice whether that would undo commits in this cluster
 * @param isUnknown whether the group has offsets that cannot be compared
 */
record FailoverPlan(GroupWrite write, boolean needsChoice, boolean isUnknown) {

  /**
   * @param mirrors the ids of the topics that fail over, by name
   * @param storedTopics the ids of those for which the ledger has all groups
   */
  static FailoverPlan of(
      Listed group,
      Map<TopicPartition, OffsetAndMetadata> here,
      SafeOffsets safe,
      Map<String, Uuid> mirrors,
      Set<String> storedTopics) {
    Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
    List<TopicPartition> onlyHere = new ArrayList<>();
    boolean needsChoice = false;
    boolean isUnknown = false;
    for (var commit : here.entrySet()) {
      TopicPartition id = commit.getKey();
      Uuid topic = mirrors.get(id.topic());
      Offset copy = topic == null ? null : safe.offsets().get(new Place(topic, id.partition()));
      long offset = commit.getValue().offset();
      if (copy != null && group.isShareGroup() && !group.hasMembers()) {
        // Writing the start offset reopens the later messages, which a trial may have taken or the
        // source may have redriven.
        commits.put(id, new OffsetAndMetadata(offset));
      }
      if (topic == null || offset <= (copy == null ? 0 : copy.offset())) {
        continue;
      }
      if (copy != null) {
        commits.put(id, new OffsetAndMetadata(copy.offset()));
        needsChoice |= offset != copy.replaced() || commit.getValue().leaderEpoch() >= 0;
      } else if (!storedTopics.contains(topic.toString())) {
        isUnknown = true;
      } else if (!safe.offsets().isEmpty()) { // else the group belongs to this cluster
        onlyHere.add(id);
        needsChoice = true;
      }
    }
    // The coordinator may have stopped between storing a group's first offset and committing it.
    Map<Uuid, String> names = new HashMap<>();
    mirrors.forEach((name, id) -> names.put(id, name));
    safe.offsets()
        .forEach(
            (place, copy) -> {
              String name = names.get(place.topicId());
              TopicPartition id = name == null ? null : new TopicPartition(name, place.partition());
              if (id != null && !here.containsKey(id)) {
                commits.put(id, new OffsetAndMetadata(copy.offset()));
              }
            });
    return new FailoverPlan(
        new GroupWrite(group.id(), group.isShareGroup(), commits, onlyHere),
        needsChoice,
        isUnknown);
  }
}

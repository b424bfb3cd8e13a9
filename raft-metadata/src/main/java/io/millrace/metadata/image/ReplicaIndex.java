package io.millrace.metadata.image;

import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The partitions of which each broker has a replica. Immutable. It ignores leaders and ISRs, so
 * elections do not change it.
 *
 * @param partitions by broker and topic, in ascending order; has no empty maps or lists
 * @param counts the number of replicas of each broker that has any, even if it is not registered
 */
public record ReplicaIndex(
    PersistentMap<Integer, PersistentMap<Uuid, List<Integer>>> partitions,
    PersistentMap<Integer, Integer> counts) {

  static ReplicaIndex of(Iterable<TopicImage> topics) {
    ReplicaIndex index = new ReplicaIndex(PersistentMap.empty(), PersistentMap.empty());
    for (TopicImage topic : topics) {
      index = index.replace(topic.id(), List.of(), topic.partitions());
    }
    return index;
  }

  public int countOn(int broker) {
    return Objects.requireNonNullElse(counts.get(broker), 0);
  }

  /** The index after a topic has changed. A topic that does not exist has no partitions. */
  ReplicaIndex replace(Uuid topic, List<PartitionImage> before, List<PartitionImage> after) {
    if (haveSameReplicas(before, after)) {
      return this;
    }
    Map<Integer, List<Integer>> byBroker = new HashMap<>();
    for (PartitionImage state : after) {
      for (Integer broker : state.replicas()) {
        byBroker.computeIfAbsent(broker, id -> new ArrayList<>()).add(state.partition());
      }
    }
    for (PartitionImage state : before) {
      state.replicas().forEach(broker -> byBroker.putIfAbsent(broker, List.of()));
    }
    ReplicaIndex index = this;
    for (var broker : byBroker.entrySet()) {
      index = index.with(broker.getKey(), topic, List.copyOf(broker.getValue()));
    }
    return index;
  }

  private ReplicaIndex with(int broker, Uuid topic, List<Integer> held) {
    PersistentMap<Uuid, List<Integer>> topics =
        Objects.requireNonNullElse(
            partitions.get(broker), PersistentMap.<Uuid, List<Integer>>empty());
    List<Integer> before = topics.get(topic);
    int count = countOn(broker) + held.size() - (before == null ? 0 : before.size());
    if (count == 0) {
      return new ReplicaIndex(partitions.without(broker), counts.without(broker));
    }
    return new ReplicaIndex(
        partitions.with(broker, held.isEmpty() ? topics.without(topic) : topics.with(topic, held)),
        counts.with(broker, count));
  }

  private static boolean haveSameReplicas(List<PartitionImage> before, List<PartitionImage> after) {
    return before.size() == after.size()
        && before.stream()
            .allMatch(old -> old.replicas().equals(after.get(old.partition()).replicas()));
  }
}

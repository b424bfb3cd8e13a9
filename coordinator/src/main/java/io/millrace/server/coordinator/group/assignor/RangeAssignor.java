package io.millrace.server.coordinator.group.assignor;

import io.millrace.protocol.Uuid;
import io.millrace.server.coordinator.group.assignor.GroupSpec.Member;
import io.millrace.server.coordinator.group.assignor.GroupSpec.Partition;
import io.millrace.server.coordinator.group.assignor.GroupSpec.Topic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Assigns a contiguous range of each topic to each member. In topics with the same number of
 * partitions and the same subscribers, a member gets the same range, so that records with the same
 * key are read by the same member.
 *
 * <p>Members are sorted by instance id, if they have one, and by member id, so the result depends
 * only on the members. Therefore many partitions move when a member joins or leaves.
 */
final class RangeAssignor implements Assignor {

  @Override
  public String name() {
    return "range";
  }

  @Override
  public Map<String, SortedSet<Partition>> assign(GroupSpec group) {
    Map<String, SortedSet<Partition>> assigned = new TreeMap<>();
    Map<Uuid, List<String>> subscribers = new HashMap<>();
    for (String id : inOrder(group)) {
      assigned.put(id, new TreeSet<>());
      Member member = group.members().get(id);
      if (member != null) {
        member
            .subscribed()
            .forEach(topic -> subscribers.computeIfAbsent(topic, key -> new ArrayList<>()).add(id));
      }
    }
    for (Map.Entry<Uuid, Topic> topic : group.topics().entrySet()) {
      List<String> takers = subscribers.getOrDefault(topic.getKey(), List.of());
      int next = 0;
      for (int i = 0; i < takers.size(); i++) {
        int partitions = topic.getValue().partitions();
        int share = partitions / takers.size() + (i < partitions % takers.size() ? 1 : 0);
        SortedSet<Partition> part = assigned.computeIfAbsent(takers.get(i), key -> new TreeSet<>());
        for (int left = share; left > 0; left--) {
          part.add(new Partition(topic.getKey(), next++));
        }
      }
    }
    return assigned;
  }

  private static List<String> inOrder(GroupSpec group) {
    List<String> ids = new ArrayList<>(group.members().keySet());
    ids.sort(
        Comparator.comparing((String id) -> instance(group, id) == null)
            .thenComparing(
                id -> {
                  String instance = instance(group, id);
                  return instance == null ? id : instance;
                }));
    return ids;
  }

  @org.jspecify.annotations.Nullable
  private static String instance(GroupSpec group, String id) {
    Member member = group.members().get(id);
    return member == null ? null : member.instanceId();
  }
}

package io.millrace.server.coordinator.group.share;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * Spreads the members of a share group evenly over the partitions of each topic. Pure.
 *
 * <p>Every subscriber gets a partition. Every partition gets two subscribers or more, if there are
 * two, so that a member that hangs does not stop it. Members keep their partitions where the
 * balance allows it.
 */
final class ShareAssignor {
  /** The name in descriptions, as in Kafka. */
  static final String NAME = "simple";

  private static final int MIN_MEMBERS_PER_PARTITION = 2;

  private ShareAssignor() {}

  /**
   * Assigns one topic.
   *
   * @param before the partitions that each subscriber had; at least one subscriber
   * @param rotation decides who gets more if the shares cannot be equal; should vary by topic
   * @return the partitions of each subscriber
   */
  static Map<String, Set<Integer>> assign(
      int partitionCount, SortedMap<String, Set<Integer>> before, int rotation) {
    List<Integer> partitions = IntStream.range(0, partitionCount).boxed().toList();
    List<String> members = new ArrayList<>(before.keySet());
    Collections.rotate(members, rotation);
    BiPredicate<String, Integer> had =
        (member, partition) -> before.getOrDefault(member, Set.of()).contains(partition);
    if (members.size() < MIN_MEMBERS_PER_PARTITION * partitionCount) {
      return distribute(
          partitions, Math.min(MIN_MEMBERS_PER_PARTITION, members.size()), members, had);
    }
    Map<String, Set<Integer>> assigned = new HashMap<>();
    distribute(members, 1, partitions, (partition, member) -> had.test(member, partition))
        .forEach(
            (partition, sharing) ->
                sharing.forEach(member -> assigned.put(member, Set.of(partition))));
    return assigned;
  }

  /** Puts each item into {@code copies} bins. The sizes of the bins differ by one at most. */
  private static <B, I> Map<B, Set<I>> distribute(
      List<I> items, int copies, List<B> bins, BiPredicate<B, I> had) {
    Map<B, Set<I>> contents = new LinkedHashMap<>();
    bins.forEach(bin -> contents.put(bin, new LinkedHashSet<>()));
    List<I> unplaced = new ArrayList<>();
    for (I item : items) {
      int missing = copies;
      for (Map.Entry<B, Set<I>> bin : contents.entrySet()) {
        if (missing > 0 && had.test(bin.getKey(), item)) {
          bin.getValue().add(item);
          missing--;
        }
      }
      unplaced.addAll(Collections.nCopies(missing, item));
    }
    Comparator<Set<I>> bySize = Comparator.comparingInt(Set::size);
    for (I item : unplaced) {
      contents.values().stream()
          .filter(bin -> !bin.contains(item))
          .min(bySize)
          .orElseThrow()
          .add(item);
    }
    while (true) {
      Set<I> largest = Collections.max(contents.values(), bySize);
      Set<I> smallest = Collections.min(contents.values(), bySize);
      if (largest.size() - smallest.size() <= 1) {
        return contents;
      }
      I moved = largest.stream().filter(item -> !smallest.contains(item)).findFirst().orElseThrow();
      largest.remove(moved);
      smallest.add(moved);
    }
  }
}

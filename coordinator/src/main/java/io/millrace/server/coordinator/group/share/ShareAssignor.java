package io.millrace.server.coordinator.group.share;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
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
    if (members.size() < MIN_MEMBERS_PER_PARTITION * partitionCount) {
      return distribute(
          partitions, Math.min(MIN_MEMBERS_PER_PARTITION, members.size()), members, before);
    }
    Map<Integer, Set<String>> readers = new HashMap<>();
    before.forEach(
        (member, had) ->
            had.forEach(
                partition ->
                    readers.computeIfAbsent(partition, first -> new HashSet<>()).add(member)));
    Map<String, Set<Integer>> assigned = new HashMap<>();
    distribute(members, 1, partitions, readers)
        .forEach(
            (partition, sharing) ->
                sharing.forEach(member -> assigned.put(member, Set.of(partition))));
    return assigned;
  }

  /** Puts each item into {@code copies} bins. The sizes of the bins differ by one at most. */
  private static <B, I> Map<B, Set<I>> distribute(
      List<I> items, int copies, List<B> bins, Map<B, Set<I>> before) {
    Map<B, Set<I>> contents = new LinkedHashMap<>();
    List<Bin<I>> all = new ArrayList<>();
    Map<I, List<Bin<I>>> formerBins = new HashMap<>();
    for (B name : bins) {
      Bin<I> bin = new Bin<>(all.size(), new LinkedHashSet<>());
      all.add(bin);
      contents.put(name, bin.items);
      for (I item : before.getOrDefault(name, Set.of())) {
        formerBins.computeIfAbsent(item, first -> new ArrayList<>()).add(bin);
      }
    }
    List<I> unplaced = new ArrayList<>();
    for (I item : items) {
      List<Bin<I>> former = formerBins.getOrDefault(item, List.of());
      int kept = Math.min(copies, former.size());
      former.subList(0, kept).forEach(bin -> bin.items.add(item));
      unplaced.addAll(Collections.nCopies(copies - kept, item));
    }
    SortedSet<Bin<I>> bySize =
        new TreeSet<>(Comparator.<Bin<I>>comparingInt(Bin::size).thenComparingInt(Bin::order));
    bySize.addAll(all);
    for (I item : unplaced) {
      Bin<I> smallest =
          bySize.stream().filter(bin -> !bin.items.contains(item)).findFirst().orElseThrow();
      smallest.change(bySize, own -> own.add(item));
    }
    while (bySize.last().size() - bySize.first().size() > 1) {
      Bin<I> largest = bySize.last();
      Bin<I> smallest = bySize.first();
      I moved =
          largest.items.stream()
              .filter(item -> !smallest.items.contains(item))
              .findFirst()
              .orElseThrow();
      largest.change(bySize, own -> own.remove(moved));
      smallest.change(bySize, own -> own.add(moved));
    }
    return contents;
  }

  private record Bin<I>(int order, Set<I> items) {
    int size() {
      return items.size();
    }

    /** A bin must be outside the sorted set while its size changes. */
    void change(SortedSet<Bin<I>> bySize, Consumer<Set<I>> change) {
      bySize.remove(this);
      change.accept(items);
      bySize.add(this);
    }
  }
}

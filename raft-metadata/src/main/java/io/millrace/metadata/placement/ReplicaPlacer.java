package io.millrace.metadata.placement;

import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.MetadataImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Distributes replicas over the active brokers that take new ones. Leaders rotate over all brokers,
 * and the followers of their partitions over the others. The replicas of a partition are spread
 * evenly over the racks. Deterministic for a seed.
 */
public final class ReplicaPlacer {

  private final List<BrokerImage> order;
  private final int start;

  public ReplicaPlacer(MetadataImage image, SplittableRandom random) {
    order = alternatingRacks(image);
    start = order.isEmpty() ? 0 : random.nextInt(order.size());
  }

  /** The number of available brokers. */
  public int brokers() {
    return order.size();
  }

  /**
   * The brokers of one partition, the preferred leader first.
   *
   * @param replicationFactor 1 to {@link #brokers}
   */
  public List<Integer> place(int partition, int replicationFactor) {
    int count = order.size();
    int first = (start + partition) % count;
    // After each round of leaders, the followers are shifted by one, so that no two brokers share
    // all partitions.
    int shift = count > 1 ? (partition / count) % (count - 1) : 0;
    List<Integer> replicas = new ArrayList<>(replicationFactor);
    Map<String, Integer> perRack = new HashMap<>();
    replicas.add(order.get(first).id());
    perRack.put(rack(order.get(first)), 1);
    for (int limit = 1; limit <= replicationFactor; limit++) {
      for (int i = 0; i < count - 1 && replicas.size() < replicationFactor; i++) {
        BrokerImage broker = order.get((first + 1 + (shift + i) % (count - 1)) % count);
        if (!replicas.contains(broker.id()) && perRack.getOrDefault(rack(broker), 0) < limit) {
          perRack.merge(rack(broker), 1, Integer::sum);
          replicas.add(broker.id());
        }
      }
    }
    return replicas;
  }

  private static List<BrokerImage> alternatingRacks(MetadataImage image) {
    Map<String, Deque<BrokerImage>> byRack = new TreeMap<>();
    for (BrokerImage broker : image.cluster().brokers().values()) {
      if (image.takesReplicas(broker.id())) {
        byRack.computeIfAbsent(rack(broker), rack -> new ArrayDeque<>()).add(broker);
      }
    }
    List<BrokerImage> order = new ArrayList<>();
    while (!byRack.isEmpty()) {
      byRack.values().removeIf(Deque::isEmpty);
      byRack.values().forEach(rack -> order.add(rack.remove()));
    }
    return order;
  }

  private static String rack(BrokerImage broker) {
    return broker.rack() == null ? "" : broker.rack();
  }
}

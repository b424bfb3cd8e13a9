package io.millrace.metadata.placement;

import java.util.HashMap;
import java.util.Map;

/**
 * Counts the leaders that each topic has in each rack. A rack-aware producer sends its records to
 * another rack if its own has none.
 */
final class RackLeaders {

  private record Key(String topic, String rack) {}

  private final Map<Key, Integer> counts = new HashMap<>();

  void add(String topic, String rack, int leaders) {
    counts.merge(new Key(topic, rack), leaders, Integer::sum);
  }

  int count(String topic, String rack) {
    return counts.getOrDefault(new Key(topic, rack), 0);
  }

  /**
   * Whether moving one leader between these racks leaves the topic with leaders in at least as many
   * racks.
   */
  boolean staysSpread(String topic, String from, String to) {
    return from.equals(to) || count(topic, from) > 1 || count(topic, to) == 0;
  }
}

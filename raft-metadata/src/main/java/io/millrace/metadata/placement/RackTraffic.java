package io.millrace.metadata.placement;

import io.millrace.metadata.placement.BalancePlanner.Planned;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which leaders {@link TrafficStep} may move to another rack.
 *
 * <p>Rack-aware producers spread their records evenly over the leaders in their rack. When a leader
 * leaves the rack, its traffic shifts to the leaders that remain there. Balancing would therefore
 * move those away too, or exchange leaders forever. Brokers cannot tell such producers from others.
 * So a leader changes its rack only if its partition is clearly busier than the topic's others in
 * that rack, or if the topic's leaders become more even over the racks.
 */
final class RackTraffic {

  /**
   * A partition is clearly busier if it has more than this multiple of the traffic of its topic's
   * quiet partitions in the same rack.
   */
  private static final double STANDS_OUT = 1.5;

  private final RackLeaders leaders = new RackLeaders();
  private final Set<Planned> standingOut = new HashSet<>();
  private final Map<String, Long> partitionCounts;

  /**
   * @param ledIn by rack, the partitions that are led there, including idle ones
   */
  RackTraffic(List<Planned> all, Map<String, List<Planned>> ledIn) {
    partitionCounts =
        all.stream().collect(Collectors.groupingBy(RackTraffic::topic, Collectors.counting()));
    ledIn.forEach(
        (rack, led) ->
            led.stream()
                .sorted(Comparator.comparingLong(Planned::traffic))
                .collect(Collectors.groupingBy(RackTraffic::topic))
                .forEach((topic, quietestFirst) -> add(topic, rack, quietestFirst)));
  }

  private void add(String topic, String rack, List<Planned> quietestFirst) {
    leaders.add(topic, rack, quietestFirst.size());
    // Compare with the lower quartile, because the quietest partition may be an outlier.
    long common = quietestFirst.get((quietestFirst.size() - 1) / 4).traffic();
    quietestFirst.stream()
        .filter(one -> one.traffic() > common * STANDS_OUT)
        .forEach(standingOut::add);
  }

  boolean allows(Planned one, String from, String to) {
    String topic = topic(one);
    // The traffic of a topic with one partition always follows its leader.
    if (from.equals(to) || partitionCounts.getOrDefault(topic, 0L) == 1) {
      return true;
    }
    int remaining = leaders.count(topic, from) - 1;
    return remaining > (standingOut.contains(one) ? 0 : leaders.count(topic, to));
  }

  void moved(Planned one, String from, String to) {
    if (!from.equals(to)) {
      leaders.add(topic(one), from, -1);
      leaders.add(topic(one), to, 1);
    }
  }

  private static String topic(Planned one) {
    return one.before.topic();
  }
}

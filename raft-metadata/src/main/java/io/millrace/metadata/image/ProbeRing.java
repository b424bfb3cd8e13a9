package io.millrace.metadata.image;

import java.util.ArrayList;
import java.util.List;

/**
 * Which brokers measure each other: each active one probes the next few in the order of their ids.
 * So the cost for a broker does not grow with the cluster.
 *
 * @param brokers the active brokers, ascending
 */
public record ProbeRing(List<Integer> brokers) {
  private static final int NEIGHBOURS = 4;

  public static ProbeRing of(ClusterImage cluster) {
    List<Integer> active = new ArrayList<>();
    for (BrokerImage broker : cluster.brokers().values()) {
      if (broker.isActive()) {
        active.add(broker.id());
      }
    }
    return new ProbeRing(active);
  }

  public List<Integer> probedBy(int broker) {
    return neighbours(broker, 1);
  }

  public List<Integer> observersOf(int broker) {
    return neighbours(broker, -1);
  }

  private List<Integer> neighbours(int broker, int direction) {
    int at = brokers.indexOf(broker);
    List<Integer> found = new ArrayList<>();
    for (int step = 1; at >= 0 && step <= NEIGHBOURS && step < brokers.size(); step++) {
      found.add(brokers.get(Math.floorMod(at + direction * step, brokers.size())));
    }
    return found;
  }
}

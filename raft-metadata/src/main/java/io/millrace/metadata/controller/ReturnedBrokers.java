package io.millrace.metadata.controller;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The brokers that returned recently and may get back the partitions that prefer them. A broker is
 * checked only after a while, because a process that has just started is slow and may fail again.
 * It gets leadership back in this way at most once per regular interval, so that an unstable broker
 * does not cause many leader changes. To a new controller, all brokers have just returned.
 */
@ConfinedTo("the controller loop")
final class ReturnedBrokers {

  private static final long LOOK_AGAIN_NANOS = 1_000_000_000L;

  private final long settleNanos;
  private final long intervalNanos;
  private final Map<Integer, Long> epochs = new HashMap<>();
  private final Map<Integer, Long> lookAtNanos = new TreeMap<>();
  private final Map<Integer, Long> givenAtNanos = new HashMap<>();

  ReturnedBrokers(long settleNanos, long intervalNanos) {
    this.settleNanos = settleNanos;
    this.intervalNanos = intervalNanos;
  }

  void clear() {
    epochs.clear();
    lookAtNanos.clear();
    givenAtNanos.clear();
  }

  /** Treats a broker as if it had been away until now. */
  void absent(int broker) {
    epochs.remove(broker);
  }

  /** Records which brokers are active, and with which epoch. */
  void observe(ClusterImage cluster, long now) {
    epochs.keySet().removeIf(id -> !cluster.isActive(id));
    lookAtNanos.keySet().retainAll(epochs.keySet());
    for (BrokerImage broker : cluster.brokers().values()) {
      Long epoch = broker.epoch();
      if (broker.isActive() && !epoch.equals(epochs.put(broker.id(), epoch))) {
        Long given = givenAtNanos.get(broker.id());
        long rest = given == null ? 0 : given + intervalNanos - now;
        lookAtNanos.put(broker.id(), now + Math.max(settleNanos, rest));
      }
    }
  }

  /** The brokers to check now. They are due again in a second, unless {@link #ended}. */
  List<Integer> due(long now) {
    List<Integer> due = new ArrayList<>();
    lookAtNanos.replaceAll(
        (id, lookAt) -> {
          if (lookAt - now > 0) {
            return lookAt;
          }
          due.add(id);
          return now + LOOK_AGAIN_NANOS;
        });
    return due;
  }

  /**
   * These brokers lead all partitions that prefer them.
   *
   * @param moved whether any leader changed
   */
  void ended(Collection<Integer> brokers, boolean moved, long now) {
    for (int id : brokers) {
      lookAtNanos.remove(id);
      if (moved) {
        givenAtNanos.put(id, now);
      }
    }
  }
}

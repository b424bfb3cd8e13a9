package io.millrace.metadata.controller;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.Membership;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.placement.AutomaticMoves;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how long brokers have been down. The timers are reset when at least half of the brokers
 * are down: then the network or the power has probably failed, and they will return together. Lost
 * brokers and those that were drained and stopped do not count. A new controller starts from zero.
 */
@ConfinedTo("the controller loop")
final class AbsentBrokers {

  private final Map<Integer, Long> sinceNanos = new HashMap<>();

  void clear() {
    sinceNanos.clear();
  }

  /**
   * The brokers that have been down for longer than the limit, and are not marked as lost.
   *
   * @param limitNanos 0 for no limit
   */
  List<Integer> overdue(MetadataImage image, long limitNanos, long now) {
    List<Integer> away = new ArrayList<>();
    int members = 0;
    int down = 0;
    for (BrokerImage broker : image.cluster().brokers().values()) {
      if (broker.membership() == Membership.LOST) {
        continue;
      }
      if (broker.fenced()) {
        away.add(broker.id());
      }
      if (!isRetired(image, broker)) {
        members++;
        down += broker.fenced() ? 1 : 0;
      }
    }
    if (limitNanos == 0 || 2 * down >= members) {
      sinceNanos.clear();
      return List.of();
    }
    sinceNanos.keySet().retainAll(away);
    away.forEach(id -> sinceNanos.putIfAbsent(id, now));
    away.removeIf(id -> now - sinceNanos.getOrDefault(id, now) < limitNanos);
    return away;
  }

  private static boolean isRetired(MetadataImage image, BrokerImage broker) {
    return broker.fenced()
        && image.isDrained(broker.id())
        && !AutomaticMoves.anyReplicaOn(image, id -> id == broker.id());
  }
}

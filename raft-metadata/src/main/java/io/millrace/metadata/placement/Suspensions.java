package io.millrace.metadata.placement;

import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.placement.AutomaticMoves.Copy;
import io.millrace.metadata.placement.BalanceStatus.Suspension;
import io.millrace.metadata.placement.LoadSurvey.Goal;
import io.millrace.metadata.placement.LoadSurvey.Input;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@link Condition}s of the cluster and of its brokers at one moment, and what they allow. */
final class Suspensions {
  private static final int CLUSTER = -1;

  private final List<Host> hosts;

  /** The conditions that stop a goal, with the first broker that causes each. */
  private final Map<Condition, Integer> ofGoals = new TreeMap<>();

  private final Map<Integer, Condition> ofBrokers = new TreeMap<>();
  private final Map<Integer, Integer> copies = new HashMap<>();

  Suspensions(Input input) {
    hosts = input.hosts();
    input.conditions().forEach(condition -> ofGoals.put(condition, CLUSTER));
    for (Copy copy : AutomaticMoves.copies(input.image())) {
      copies.merge(copy.broker(), 1, Integer::sum);
    }
    for (Host host : hosts) {
      if (host.use() == Host.Use.EMPTY) {
        continue;
      }
      Condition own = conditionOf(host.id(), input);
      if (own != null) {
        ofBrokers.put(host.id(), own);
      }
      if (takesPart(host.id()) && !input.measured().trafficKnown().contains(host.id())) {
        ofGoals.putIfAbsent(Condition.MEASURING, host.id());
      }
      if (host.takesReplicas() && host.rack() == null) {
        ofGoals.putIfAbsent(Condition.NO_RACK, host.id()); // the broker may be in any of the racks
      }
    }
  }

  private @Nullable Condition conditionOf(int id, Input input) {
    MetadataImage image = input.image();
    BrokerImage broker = Objects.requireNonNull(image.cluster().broker(id));
    if (!broker.isActive()) {
      return Condition.DOWN;
    }
    if (!broker.takesReplicas()) {
      return Condition.NO_DISK;
    }
    if (!input.measured().rooms().hasReported(id)) {
      return Condition.SILENT;
    }
    if (image.isCordoned(id)) {
      return Condition.CORDONED;
    }
    if (image.isSlow(id)) {
      return Condition.SLOW;
    }
    return copies.getOrDefault(id, 0) >= AutomaticMoves.COPIES_PER_BROKER ? Condition.BUSY : null;
  }

  boolean allows(Goal goal) {
    return ofGoals.keySet().stream().noneMatch(condition -> condition.stops().contains(goal));
  }

  /** Whether a broker takes part in balancing. A busy broker does, but gets no replicas yet. */
  private boolean takesPart(int broker) {
    return ofBrokers.getOrDefault(broker, Condition.BUSY) == Condition.BUSY;
  }

  boolean isBusy(int broker) {
    return ofBrokers.get(broker) == Condition.BUSY;
  }

  /**
   * Whether some broker is only busy or has yet to report, and so will soon take replicas again.
   */
  boolean endSoon() {
    return ofBrokers.containsValue(Condition.BUSY) || ofBrokers.containsValue(Condition.SILENT);
  }

  /** All brokers. Those that take no part in balancing are marked {@link Host.Use#LEAVE}. */
  List<Host> hosts() {
    return hosts.stream()
        .map(host -> takesPart(host.id()) ? host : new Host(host.id(), host.rack(), Host.Use.LEAVE))
        .toList();
  }

  /**
   * The conditions to show to the operator. Most are left out unless they hinder a missed goal, so
   * that restarts in a balanced cluster do not fill the reports.
   *
   * @param missed the goals that the cluster does not meet
   */
  List<Suspension> report(Set<Goal> missed) {
    List<Suspension> all = new ArrayList<>();
    Set<Goal> pursued = EnumSet.noneOf(Goal.class);
    missed.stream().filter(this::allows).forEach(pursued::add);
    ofGoals.forEach(
        (condition, broker) -> {
          if (condition.stops().isEmpty() || !Collections.disjoint(condition.stops(), missed)) {
            all.add(condition.on(broker));
          }
        });
    ofBrokers.forEach(
        (broker, condition) -> {
          if (condition == Condition.NO_DISK || !pursued.isEmpty()) {
            all.add(condition.on(broker));
          }
        });
    return all;
  }
}

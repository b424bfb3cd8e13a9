package io.millrace.metadata.placement;

import io.millrace.metadata.placement.BalancePlanner.Load;
import io.millrace.metadata.placement.BalancePlanner.Planned;
import io.millrace.metadata.placement.BalanceStatus.Cause;
import io.millrace.metadata.placement.BalanceStatus.Stall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The step of {@link BalancePlanner} that gives busy partitions other preferred leaders, among
 * their in-sync replicas. Every receiver ends with less traffic than the relieved broker had
 * before, so a hot partition is not passed around. {@link RackTraffic} limits the moves between
 * racks.
 *
 * <p>The search looks at no more than {@link #BASE_LOOKS} partitions, plus {@link
 * #LOOKS_PER_PARTITION} for each partition with traffic.
 */
final class TrafficStep {

  /** A broker with fewer bytes per second is never too busy. */
  private static final long MIN_TRAFFIC = 1 << 20;

  // Multiples of the average traffic of a broker.
  private static final double START = 1.10;
  private static final double STOP = 1.03;
  private static final double WORTH_REPORTING = 1.25;

  private static final double ATTEMPT_GAIN = 0.01;

  /**
   * A partition that alone overloads a broker moves only if the receiver ends with at least this
   * share less traffic than the source had.
   */
  private static final double GAIN_FOR_HOTTEST = 0.15;

  /** Partitions with less than this share of the average partition's traffic stay. */
  private static final double NEGLIGIBLE = 0.02;

  /** How many brokers in a row may pass on partitions of their own, to make room. */
  private static final int MAX_DEPTH = 4;

  private static final int BASE_LOOKS = 1_000_000;
  private static final int LOOKS_PER_PARTITION = 30;
  private static final int LOOKS_PER_ATTEMPT = 50_000;

  private static final class Broker {
    final int id;
    final String rack;

    /** The partitions that the broker leads or could lead, the busiest first. */
    final List<Leadership> candidates = new ArrayList<>();

    long traffic;
    long trafficBefore;
    long pinnedTraffic;
    @Nullable Planned hottest;

    Broker(int id, String rack) {
      this.id = id;
      this.rack = rack;
    }
  }

  private static final class Leadership {
    final Planned partition;
    final List<Broker> options;
    final Broker original;
    Broker leader;
    boolean isBeingPlaced;

    Leadership(Planned partition, Broker leader, List<Broker> options) {
      this.partition = partition;
      this.original = leader;
      this.leader = leader;
      this.options = options;
    }
  }

  private record Undo(Leadership leadership, Broker formerLeader) {}

  private static final Comparator<Broker> BY_TRAFFIC =
      Comparator.comparingLong(broker -> broker.traffic);

  private final BalancePlanner planner;
  private final Map<Integer, Broker> brokers = new TreeMap<>();
  private final List<Leadership> leaderships = new ArrayList<>();
  private final Deque<Undo> changes = new ArrayDeque<>();
  private final RackTraffic racks;
  private final double average;
  private final double minGain;
  private final ToIntFunction<Replicas> leaders;
  private long looksLeft;
  private long attemptEndsAt;
  private boolean movesHottest;

  /**
   * @param minGain the share of its traffic that a plan must take off a busy broker
   * @param leaders who leads a partition now
   */
  TrafficStep(BalancePlanner planner, double minGain, ToIntFunction<Replicas> leaders) {
    this.leaders = leaders;
    this.minGain = minGain;
    this.planner = planner;
    planner
        .open(Comparator.comparingInt(Load::id))
        .forEach(load -> brokers.put(load.id(), new Broker(load.id(), load.rack)));
    List<Planned> used =
        planner.partitions().stream()
            .filter(one -> one.traffic() > 0 && leaderOf(one) != null)
            .sorted(Comparator.comparingLong(Planned::traffic).reversed())
            .toList();
    double total = used.stream().mapToDouble(Planned::traffic).sum();
    average = total / Math.max(1, brokers.size());
    looksLeft = BASE_LOOKS + (long) LOOKS_PER_PARTITION * used.size();
    for (Planned one : used) {
      add(one, one.traffic() >= total / used.size() * NEGLIGIBLE);
    }
    racks = new RackTraffic(planner.partitions(), partitionsByRack());
  }

  private Map<String, List<Planned>> partitionsByRack() {
    Map<String, List<Planned>> byRack = new HashMap<>();
    for (Planned one : planner.partitions()) {
      Broker leader = leaderOf(one);
      if (leader != null) {
        byRack.computeIfAbsent(leader.rack, first -> new ArrayList<>()).add(one);
      }
    }
    return byRack;
  }

  /** The preferred leader, or else the replica that stands in for it. */
  private @Nullable Broker leaderOf(Planned one) {
    Broker preferred = brokers.get(one.brokers.get(0));
    return preferred != null ? preferred : brokers.get(leaders.applyAsInt(one.before));
  }

  private void add(Planned one, boolean matters) {
    Broker leader = Objects.requireNonNull(leaderOf(one));
    leader.traffic += one.traffic();
    leader.trafficBefore = leader.traffic;
    leader.hottest = Objects.requireNonNullElse(leader.hottest, one);
    if (one.isPinned()) {
      leader.pinnedTraffic += one.traffic();
    } else if (matters
        && leader.id == one.brokers.get(0)
        && !one.isCopied()
        && one.inSync().contains(leader.id)) {
      List<Broker> options =
          one.inSync().stream().map(brokers::get).filter(Objects::nonNull).toList();
      Leadership leadership = new Leadership(one, leader, options);
      leaderships.add(leadership);
      options.forEach(broker -> broker.candidates.add(leadership));
    }
  }

  static boolean isBusy(long traffic, double average) {
    return traffic >= MIN_TRAFFIC && traffic > average * START;
  }

  /** Changes the plan if that helps. Otherwise, returns why the busy brokers stay busy. */
  List<Stall> run() {
    List<Broker> before = busiestFirst();
    if (before.isEmpty() || !isBusy(before.get(0).traffic, average)) {
      return List.of();
    }
    search();
    movesHottest = true;
    search();
    if (!helps(before)) {
      return before.stream()
          .filter(one -> one.trafficBefore >= Math.max(MIN_TRAFFIC, average * WORTH_REPORTING))
          .map(this::explain)
          .toList();
    }
    for (Leadership one : leaderships) {
      if (one.leader != one.original) {
        planner.prefer(one.partition, one.leader.id);
        one.partition.reason =
            one.original.trafficBefore > average * START
                ? "broker " + one.original.id + " had " + multiple(one.original.trafficBefore)
                : "broker " + one.original.id + " made room for the traffic of busier brokers";
      }
    }
    return List.of();
  }

  private List<Broker> busiestFirst() {
    return brokers.values().stream().sorted(BY_TRAFFIC.reversed()).toList();
  }

  /** Compares by rank, because nothing is gained if two brokers merely exchange their loads. */
  private boolean helps(List<Broker> before) {
    List<Broker> after = busiestFirst();
    for (int rank = 0; rank < before.size(); rank++) {
      long former = before.get(rank).trafficBefore;
      if (isBusy(former, average) && after.get(rank).traffic <= former * (1 - minGain)) {
        return true;
      }
    }
    return false;
  }

  /** Tries longer chains of changes only when the shorter ones achieve nothing more. */
  private void search() {
    long goal = (long) (average * STOP);
    for (Broker from : busiestFirst()) {
      shed(from, goal, 0);
    }
    int depth = 0;
    while (depth <= MAX_DEPTH && looksLeft > 0) {
      boolean improved = false;
      for (Broker from : busiestFirst()) {
        improved |= from.traffic > goal && attempt(from, depth);
      }
      depth = improved ? 0 : depth + 1;
    }
  }

  private boolean attempt(Broker from, int depth) {
    changes.clear();
    attemptEndsAt = Math.max(0, looksLeft - LOOKS_PER_ATTEMPT - from.candidates.size());
    long limit = (long) (from.traffic * (1 - ATTEMPT_GAIN));
    shed(from, limit, depth);
    if (from.traffic > limit) {
      undoTo(0);
      return false;
    }
    return true;
  }

  /** Gives partitions away until the broker is within the limit. No receiver ends above it. */
  private void shed(Broker from, long limit, int depth) {
    for (Leadership one : from.candidates) {
      if (from.traffic <= limit || looksLeft <= attemptEndsAt) {
        return;
      }
      looksLeft--;
      if (one.leader == from && !one.isBeingPlaced && one.partition.traffic() <= limit) {
        one.isBeingPlaced = true;
        if (!isHottest(one)) {
          place(one, limit, depth);
        } else if (movesHottest) {
          place(one, Math.min(limit, (long) (from.traffic * (1 - GAIN_FOR_HOTTEST))), 0);
        }
        one.isBeingPlaced = false;
      }
    }
  }

  /**
   * Whether this is its broker's busiest partition and would overload any broker by itself. The
   * broker's other partitions should then move first.
   */
  private boolean isHottest(Leadership one) {
    return one.partition.equals(one.original.hottest) && one.partition.traffic() > average * START;
  }

  private void place(Leadership one, long limit, int depth) {
    Broker from = one.leader;
    List<Broker> others = new ArrayList<>(one.options);
    others.removeIf(to -> to == from || !racks.allows(one.partition, from.rack, to.rack));
    others.sort(BY_TRAFFIC);
    int mark = changes.size();
    for (Broker to : others) {
      changes.push(new Undo(one, from));
      give(one, to);
      if (depth > 0) {
        shed(to, limit, depth - 1);
      }
      if (to.traffic <= limit) {
        return;
      }
      undoTo(mark);
    }
  }

  private void undoTo(int size) {
    while (changes.size() > size) {
      Undo undo = changes.pop();
      give(undo.leadership(), undo.formerLeader());
    }
  }

  private void give(Leadership one, Broker next) {
    racks.moved(one.partition, one.leader.rack, next.rack);
    one.leader.traffic -= one.partition.traffic();
    one.leader = next;
    next.traffic += one.partition.traffic();
  }

  private Stall explain(Broker broker) {
    String busy = "broker " + broker.id + " has " + multiple(broker.trafficBefore);
    Planned hottest = Objects.requireNonNull(broker.hottest);
    if (hottest.traffic() > average * START) {
      String name = hottest.before.topic() + "-" + hottest.before.partition();
      long percent = Math.round(100.0 * hottest.traffic() / broker.trafficBefore);
      return new Stall(
          Cause.HOT_PARTITION,
          broker.id,
          hottest.before.topic(),
          busy + ", and partition " + name + " alone causes " + percent + "% of that");
    }
    if (broker.pinnedTraffic > average) {
      return new Stall(
          Cause.PINNED_LEADERS,
          broker.id,
          busy + ", and an operator has placed its busy partitions");
    }
    String why =
        isHeldByRack(broker)
            ? "its leaders stay in rack "
                + broker.rack
                + ", because their traffic may come from rack-aware producers"
            : "no other in-sync replica can lead its partitions without becoming as busy";
    return new Stall(Cause.NO_OTHER_LEADER, broker.id, busy + ", and " + why);
  }

  /**
   * Whether one of the broker's partitions could move to a less busy broker, but {@link
   * RackTraffic} forbids it.
   */
  private boolean isHeldByRack(Broker broker) {
    for (Leadership one : broker.candidates) {
      for (Broker to : one.options) {
        if (one.leader == broker
            && to.traffic + one.partition.traffic() < broker.traffic
            && !racks.allows(one.partition, broker.rack, to.rack)) {
          return true;
        }
      }
    }
    return false;
  }

  private String multiple(long traffic) {
    return String.format(Locale.ROOT, "%.1f times the average traffic", traffic / average);
  }
}

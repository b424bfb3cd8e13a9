package io.millrace.metadata.controller;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.Membership;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.placement.AutomaticMoves;
import io.millrace.metadata.placement.AutomaticMoves.Move;
import io.millrace.metadata.placement.Elections;
import io.millrace.metadata.placement.Host;
import io.millrace.metadata.placement.Memberships;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.request.ControlDecision;
import io.millrace.metadata.request.ReportSizes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the {@link AutomaticMoves}, a few at a time, and records which brokers are lost or have
 * their share. All durable state is in the metadata. This object only caches the plan, and a new
 * controller plans again.
 */
@ConfinedTo("the controller loop")
final class SelfBalancing {

  private static final Logger LOG = LoggerFactory.getLogger(SelfBalancing.class);

  /**
   * When a broker has fewer copies in progress than this, it gets this many more. More would not be
   * faster, because they share a disk and a network. They start together because each metadata
   * change briefly slows producers on all brokers.
   */
  static final int COPIES_PER_BROKER = 10;

  private static final int MAX_MOVES_PER_WRITE = 1_000;
  private static final long LOOK_NANOS = 200_000_000;
  private static final long PLAN_NANOS = 1_000_000_000;

  /** Without the sizes of all partitions, planning begins after this time. */
  private static final long SIZES_NANOS = 15_000_000_000L;

  /** Planning takes at most 1/PLAN_SHARE of the loop's time. */
  private static final int PLAN_SHARE = 20;

  /** Writes a decision of the controller. */
  interface Writer {
    <R> CompletableFuture<Reply<R>> write(
        String name, Function<MetadataImage, ControlDecision<R>> decide);
  }

  private final ControllerConfig config;
  private final boolean electPreferred;
  private final Clock clock;
  private final Writer writer;
  private final AbsentBrokers absent = new AbsentBrokers();

  private final PartitionSizes sizes = new PartitionSizes();

  private final Deque<Move> planned = new ArrayDeque<>();
  private List<Host> hosts = List.of();
  private boolean nothingToDo;
  private long plannedRevision = -1;
  private long nextPlanNanos;
  private long nextLookNanos;
  private long clearedNanos;
  private boolean writing;

  SelfBalancing(ControllerConfig config, Clock clock, Writer writer) {
    this.config = config;
    this.electPreferred = !config.rebalanceInterval().isZero();
    this.clock = clock;
    this.writer = writer;
    clear();
  }

  /** Forgets everything, when the controller becomes active or inactive. */
  void clear() {
    absent.clear();
    sizes.clear();
    hosts = List.of();
    forgetPlan();
    clearedNanos = clock.monotonicNanos();
    nextPlanNanos = clearedNanos;
    nextLookNanos = clearedNanos;
  }

  private void forgetPlan() {
    planned.clear();
    plannedRevision = -1;
    nothingToDo = false;
  }

  /** Records the reported partition sizes. */
  void take(ReportSizes report, MetadataImage image) {
    sizes.take(report);
    sizes.retain(image);
  }

  /** Does what is due. Call it often. */
  void check(MetadataImage image) {
    long now = clock.monotonicNanos();
    if (writing || now - nextLookNanos < 0) {
      return;
    }
    nextLookNanos = now + LOOK_NANOS;
    List<Integer> overdue = absent.overdue(image, config.healAfterNanos(image), now);
    if (!overdue.isEmpty()) {
      lose(overdue);
      return;
    }
    if (!Memberships.returned(image).isEmpty()) {
      // A controller of an older version unfenced these brokers.
      write("return brokers", Memberships::returned);
      return;
    }
    List<Host> current = AutomaticMoves.hosts(image, config.autoRebalance(image));
    if (!current.equals(hosts)) {
      hosts = current;
      forgetPlan();
    }
    if (planned.isEmpty() && !nothingToDo) {
      plan(image, now);
    }
    if (!planned.isEmpty()) {
      List<Move> due = due(image);
      if (!due.isEmpty()) {
        write("begin moves", latest -> AutomaticMoves.start(latest, due));
      }
    }
  }

  private void plan(MetadataImage image, long now) {
    if (image.revision() == plannedRevision
        || now - nextPlanNanos < 0
        || (!sizes.isComplete(image) && now - clearedNanos < SIZES_NANOS)) {
      return;
    }
    AutomaticMoves.Plan plan = AutomaticMoves.plan(image, hosts, sizes::of);
    planned.addAll(plan.moves());
    plannedRevision = image.revision();
    long end = clock.monotonicNanos();
    nextPlanNanos = end + Math.max(PLAN_NANOS, (end - now) * PLAN_SHARE);
    if (planned.isEmpty()) {
      List<Integer> settled = settled(image);
      if (!settled.isEmpty() && !plan.deferred()) {
        settle(settled);
      }
      nothingToDo =
          hosts.stream().allMatch(host -> isUnchanged(host.use()))
              && !AutomaticMoves.anyReplicaOn(image, id -> image.cluster().broker(id) == null);
    } else {
      LOG.info(
          "Partitions have to move, partitions={} first={} reason={}",
          planned.size(),
          planned.getFirst().topic() + "-" + planned.getFirst().partition(),
          planned.getFirst().reason());
    }
  }

  private static boolean isUnchanged(Host.Use use) {
    return use == Host.Use.KEEP || use == Host.Use.LEAVE;
  }

  /** Removes and returns the planned moves whose target brokers have capacity for another copy. */
  private List<Move> due(MetadataImage image) {
    Map<Integer, Integer> copies = AutomaticMoves.copies(image);
    Map<Integer, Integer> starting = new HashMap<>();
    IntPredicate hasRoom =
        id ->
            copies.getOrDefault(id, 0) < COPIES_PER_BROKER
                && starting.getOrDefault(id, 0) < COPIES_PER_BROKER;
    List<Move> due = new ArrayList<>();
    Iterator<Move> moves = planned.iterator();
    while (moves.hasNext() && due.size() < MAX_MOVES_PER_WRITE) {
      Move move = moves.next();
      List<Integer> added = move.added();
      if (added.stream().allMatch(hasRoom::test)) {
        added.forEach(id -> starting.merge(id, 1, Integer::sum));
        due.add(move);
        moves.remove();
      }
    }
    return due;
  }

  /** The joining brokers for which nothing remains to be moved or copied. */
  private List<Integer> settled(MetadataImage image) {
    Map<Integer, Integer> copies = AutomaticMoves.copies(image);
    List<Integer> settled = new ArrayList<>();
    for (BrokerImage broker : image.cluster().brokers().values()) {
      if (broker.membership() == Membership.JOINING
          && image.takesReplicas(broker.id())
          && !copies.containsKey(broker.id())) {
        settled.add(broker.id());
      }
    }
    return settled;
  }

  private void settle(List<Integer> brokers) {
    write(
        "settle brokers",
        latest -> {
          List<MetadataChange> changes = Memberships.settled(latest, brokers);
          if (!changes.isEmpty()) {
            LOG.info("Brokers have their share of the partitions, brokers={}", brokers);
            if (electPreferred) {
              changes.addAll(Elections.electPreferredOn(latest, brokers, MAX_MOVES_PER_WRITE));
            }
          }
          return changes;
        });
  }

  private void lose(List<Integer> brokers) {
    write(
        "lose brokers",
        latest -> {
          List<MetadataChange> changes = Memberships.lost(latest, brokers);
          if (!changes.isEmpty()) {
            LOG.warn(
                "Brokers were down too long, rebuilding their replicas on others, brokers={}",
                brokers);
          }
          return changes;
        });
  }

  private void write(String name, Function<MetadataImage, List<MetadataChange>> decide) {
    writing = true;
    writer
        .write(
            name,
            latest -> {
              List<MetadataChange> changes = decide.apply(latest);
              return new ControlDecision<>(changes, changes.size());
            })
        .whenComplete(
            (reply, failure) -> {
              writing = false;
              if (failure != null) {
                forgetPlan();
              }
            });
  }
}

package io.millrace.metadata.controller;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.concurrent.TaskFailures;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.Membership;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.placement.AutomaticMoves;
import io.millrace.metadata.placement.AutomaticMoves.Copy;
import io.millrace.metadata.placement.AutomaticMoves.Disks;
import io.millrace.metadata.placement.AutomaticMoves.Move;
import io.millrace.metadata.placement.AutomaticMoves.Replica;
import io.millrace.metadata.placement.Host;
import io.millrace.metadata.placement.Memberships;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.request.ControlDecision;
import io.millrace.metadata.request.ControllerEvent;
import io.millrace.metadata.request.ReportSizes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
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

  /** After a change of the brokers, planning waits this long for the reports of all of them. */
  private static final long SIZES_NANOS = 15_000_000_000L;

  /**
   * A joining broker that seems full may get more within this time: the estimate is low during
   * copies, and it may still have logs to delete.
   */
  private static final long ROOM_NANOS = TimeUnit.MINUTES.toNanos(3);

  /** Planning takes at most 1/PLAN_SHARE of the loop's time. */
  private static final int PLAN_SHARE = 20;

  /** Writes a decision of the controller. */
  interface Writer {
    <R> CompletableFuture<Reply<R>> write(
        ControllerEvent event, Function<MetadataImage, ControlDecision<R>> decide);
  }

  private final ControllerConfig config;
  private final Clock clock;
  private final Writer writer;
  private final Runnable balanceLeaders;
  private final AbsentBrokers absent = new AbsentBrokers();

  private final PartitionSizes sizes = new PartitionSizes();

  private final Deque<Move> planned = new ArrayDeque<>();
  private List<Host> hosts = List.of();
  private Set<Replica> failedReplicas = Set.of();
  private boolean nothingToDo;
  private volatile int stuckMoves;
  private long plannedRevision = -1;
  private long nextPlanNanos;
  private long nextLookNanos;
  private long changedNanos;
  private long busyNanos;
  private boolean writing;

  /**
   * @param balanceLeaders is run when a broker has got its share of the replicas
   */
  SelfBalancing(ControllerConfig config, Clock clock, Writer writer, Runnable balanceLeaders) {
    this.config = config;
    this.clock = clock;
    this.writer = writer;
    this.balanceLeaders = balanceLeaders;
    clear();
  }

  /** Forgets everything, when the controller becomes active or inactive. */
  void clear() {
    absent.clear(clock.monotonicNanos());
    sizes.clear();
    hosts = List.of();
    failedReplicas = Set.of();
    stuckMoves = 0;
    forgetPlan();
    nextPlanNanos = clock.monotonicNanos();
    nextLookNanos = nextPlanNanos;
  }

  private void forgetPlan() {
    planned.clear();
    plannedRevision = -1;
    nothingToDo = false;
  }

  /** Records the reported sizes. */
  void take(ReportSizes report, MetadataImage image) {
    sizes.take(report, image, clock.monotonicNanos(), config.windowNanos(image));
    plannedRevision = -1; // more may fit now
  }

  /** Does what is due. Call it often. */
  void check(MetadataImage image) {
    long now = clock.monotonicNanos();
    if (writing || now - nextLookNanos < 0) {
      return;
    }
    nextLookNanos = now + LOOK_NANOS;
    absent.update(image, now);
    long healAfterNanos = config.healAfterNanos(image);
    List<Integer> overdue = absent.overdue(image, healAfterNanos, now);
    if (!overdue.isEmpty()) {
      lose(overdue);
      return;
    }
    if (!Memberships.returned(image).isEmpty()) {
      // A controller of an older version unfenced these brokers.
      write(ControllerEvent.RETURN_BROKERS, Memberships::returned);
      return;
    }
    List<Host> current =
        AutomaticMoves.hosts(image, config.autoRebalance(image), id -> absent.isAwaited(id, now));
    Set<Replica> failed = absent.failed(healAfterNanos, now);
    if (!current.equals(hosts) || !failed.equals(failedReplicas)) {
      hosts = current;
      changedNanos = now;
      busyNanos = now;
      failedReplicas = failed;
      forgetPlan();
    }
    if (planned.isEmpty() && !nothingToDo) {
      plan(image, now);
    }
    if (!planned.isEmpty()) {
      List<Move> due = due(image);
      if (!due.isEmpty()) {
        busyNanos = now;
        write(ControllerEvent.BEGIN_MOVES, latest -> AutomaticMoves.start(latest, due));
      }
    }
  }

  private void plan(MetadataImage image, long now) {
    if (image.revision() == plannedRevision
        || now - nextPlanNanos < 0
        || (!sizes.isComplete(image) && now - changedNanos < SIZES_NANOS)) {
      return;
    }
    AutomaticMoves.Plan plan =
        AutomaticMoves.plan(
            image, hosts, sizes::of, new Disks(sizes.room(), sizes.copying(), failedReplicas));
    planned.addAll(plan.moves());
    plannedRevision = image.revision();
    long end = clock.monotonicNanos();
    nextPlanNanos = end + Math.max(PLAN_NANOS, (end - now) * PLAN_SHARE);
    warnIfStuck(plan);
    if (planned.isEmpty()) {
      List<Integer> settled = settled(image, now);
      if (!settled.isEmpty() && !plan.deferred() && !absent.isOutage()) {
        settle(settled);
      }
      nothingToDo =
          failedReplicas.isEmpty()
              && hosts.stream().allMatch(host -> isUnchanged(host.use()))
              && !AutomaticMoves.anyReplicaOn(image, id -> image.cluster().broker(id) == null);
    } else {
      LOG.info(
          "Partitions have to move, partitions={} first={} reason={}",
          planned.size(),
          planned.getFirst().topic() + "-" + planned.getFirst().partition(),
          planned.getFirst().reason());
    }
  }

  private void warnIfStuck(AutomaticMoves.Plan plan) {
    boolean stuck = plan.stuck() > 0 && plan.moves().isEmpty();
    if (stuck && stuckMoves == 0) {
      LOG.warn(
          "Replicas have to move, but no other broker is up and has room for them, partitions={} roomBytes={}",
          plan.stuck(),
          sizes.room());
    }
    stuckMoves = stuck ? plan.stuck() : 0;
  }

  /** Any thread. */
  int stuckMoves() {
    return stuckMoves;
  }

  private static boolean isUnchanged(Host.Use use) {
    return use != Host.Use.FILL && use != Host.Use.EMPTY;
  }

  /** Removes and returns the planned moves whose target brokers can begin another copy. */
  private List<Move> due(MetadataImage image) {
    Map<Integer, Integer> all = new HashMap<>();
    Map<Integer, Integer> automatic = new HashMap<>();
    for (Copy copy : AutomaticMoves.copies(image)) {
      all.merge(copy.broker(), 1, Integer::sum);
      automatic.merge(copy.broker(), copy.automatic() ? 1 : 0, Integer::sum);
    }
    Map<Integer, Integer> starting = new HashMap<>();
    List<Move> due = new ArrayList<>();
    Iterator<Move> moves = planned.iterator();
    while (moves.hasNext() && due.size() < MAX_MOVES_PER_WRITE) {
      Move move = moves.next();
      // An operator's moves may be many and throttled. Lost copies must not wait for them.
      Map<Integer, Integer> running = move.rebuilds() ? automatic : all;
      List<Integer> added = move.added();
      if (added.stream().anyMatch(id -> isBusy(running, id) || isBusy(starting, id))) {
        continue;
      }
      TopicImage topic = image.topics().topic(move.topic());
      long size = topic == null ? 0 : sizes.of(topic.id(), move.partition());
      if (added.stream().anyMatch(id -> size > sizes.room().getOrDefault(id, Long.MAX_VALUE))) {
        forgetPlan(); // the sizes have changed
        break;
      }
      for (int id : added) {
        starting.merge(id, 1, Integer::sum);
        sizes.reserve(id, size);
      }
      due.add(move);
      moves.remove();
    }
    return due;
  }

  private static boolean isBusy(Map<Integer, Integer> copies, int broker) {
    return copies.getOrDefault(broker, 0) >= COPIES_PER_BROKER;
  }

  /** The joining brokers for which nothing remains to be moved or copied. */
  private List<Integer> settled(MetadataImage image, long now) {
    List<Copy> copies = AutomaticMoves.copies(image);
    busyNanos = copies.isEmpty() ? busyNanos : now;
    List<Integer> settled = new ArrayList<>();
    for (BrokerImage broker : image.cluster().brokers().values()) {
      if (broker.membership() == Membership.JOINING
          && image.takesReplicas(broker.id())
          && copies.stream().noneMatch(copy -> copy.broker() == broker.id())
          && (now - busyNanos >= ROOM_NANOS || !sizes.isTight(broker.id()))) {
        settled.add(broker.id());
      }
    }
    return settled;
  }

  private void settle(List<Integer> brokers) {
    write(
        ControllerEvent.SETTLE_BROKERS,
        latest -> {
          List<MetadataChange> changes = Memberships.settled(latest, brokers);
          if (!changes.isEmpty()) {
            LOG.info("Brokers have their share of the partitions, brokers={}", brokers);
            balanceLeaders.run();
          }
          return changes;
        });
  }

  private void lose(List<Integer> brokers) {
    write(
        ControllerEvent.LOSE_BROKERS,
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

  private void write(ControllerEvent event, Function<MetadataImage, List<MetadataChange>> decide) {
    writing = true;
    writer
        .write(
            event,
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
            })
        .exceptionally(TaskFailures::reportIfBug);
  }
}

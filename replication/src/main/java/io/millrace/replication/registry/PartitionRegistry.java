package io.millrace.replication.registry;

import io.millrace.common.concurrent.ConfinedTo;
import io.millrace.common.concurrent.EventLoop;
import io.millrace.common.concurrent.TaskFailures;
import io.millrace.log.LogConfig;
import io.millrace.log.LogManager;
import io.millrace.log.LogStorageException;
import io.millrace.log.PartitionLog;
import io.millrace.log.SetAsideLog;
import io.millrace.log.TopicPartitionId;
import io.millrace.log.recovery.ReplicaRule.Action;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Feature;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.image.LogName;
import io.millrace.metadata.image.MetadataDelta;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionChange;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.replica.NamedLog;
import io.millrace.replication.BrokerSettings;
import io.millrace.replication.ReplicaContext;
import io.millrace.replication.disks.DirectoryBalancer;
import io.millrace.replication.disks.DirectoryMoves;
import io.millrace.replication.erasure.ErasureGate;
import io.millrace.replication.follower.FetchTarget;
import io.millrace.replication.follower.FetcherPool;
import io.millrace.replication.follower.FetcherSource;
import io.millrace.replication.replica.EpochTimer;
import io.millrace.replication.replica.LeadershipListener;
import io.millrace.replication.replica.ReplicaRole;
import io.millrace.replication.replica.ReplicaState;
import io.millrace.replication.replica.ReplicaState.AwaitingName;
import io.millrace.replication.replica.ReplicaState.Closing;
import io.millrace.replication.replica.ReplicaState.Damaged;
import io.millrace.replication.replica.ReplicaState.Moved;
import io.millrace.replication.replica.ReplicaState.Open;
import io.millrace.replication.replica.ReplicaState.Unopened;
import io.millrace.replication.replica.ReplicaStates;
import io.millrace.replication.replica.ReplicatedPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of this broker. Creates, updates and removes them according to the metadata, and
 * assigns followers to fetchers. Each replica has one {@link ReplicaState}.
 *
 * <p>Images are applied in order on the registry's loop, which may wait for the disk. Nothing is
 * applied before an image shows this broker's current registration. An older image may name it
 * leader in an epoch from before its restart, whose records a crash may have lost; registering ends
 * every such epoch.
 *
 * <p>Lookups from any thread, wait-free.
 */
@ConfinedTo("the registry's loop; lookups from any thread")
public final class PartitionRegistry implements ImageListener {

  private static final Logger LOG = LoggerFactory.getLogger(PartitionRegistry.class);

  private final ReplicaContext context;
  private final LogManager logs;
  private final EventLoop loop;
  private final FetcherPool fetchers;
  private final ReplicaStates states = new ReplicaStates();
  private final UnusedLogs unusedLogs;
  private final MovedLogs movedLogs;
  private final ExpiringLogs expiringLogs;
  private final ReplicaRepairs repairs;
  private final DirectoryMoves directoryMoves;
  private final LogNames names;
  private volatile LeadershipListener leadership = LeadershipListener.NONE;
  private volatile @Nullable Long electedNanos;
  private MetadataImage applied = MetadataImage.EMPTY;
  private boolean started;
  private boolean closed;

  /**
   * @param loop may block for the disk
   */
  public PartitionRegistry(
      ReplicaContext context, LogManager logs, EventLoop loop, FetcherSource fetcherSource) {
    this.context = context;
    this.logs = logs;
    this.loop = loop;
    this.fetchers = new FetcherPool(context, loop, fetcherSource);
    this.unusedLogs = new UnusedLogs(context, logs, states, () -> applied);
    this.movedLogs =
        new MovedLogs(
            context,
            logs,
            states,
            fetcherSource,
            loop,
            () -> applied,
            id -> applyIfAssigned(id, true)); // a replica that has come back starts empty
    this.expiringLogs = new ExpiringLogs(context, logs, states);
    this.repairs = new ReplicaRepairs(context, logs, states, fetcherSource, this::replace);
    var replicas =
        new DirectoryMoves.Replicas() {
          @Override
          public boolean has(ReplicatedPartition replica) {
            return !closed && states.partition(replica.id()) == replica;
          }

          @Override
          public boolean know(ReplicatedPartition replica, int partitionEpoch) {
            PartitionImage state =
                applied.topics().partition(replica.id().topicId(), replica.id().partition());
            return state != null && state.partitionEpoch() >= partitionEpoch;
          }

          @Override
          public void resume(ReplicatedPartition stopped, PartitionLog log) {
            continueOn(stopped, log);
          }

          @Override
          public NamedLog logOf(ReplicatedPartition replica) {
            PartitionImage state =
                applied.topics().partition(replica.id().topicId(), replica.id().partition());
            return state == null ? NamedLog.NONE : state.logOf(context.nodeId());
          }
        };
    this.directoryMoves = new DirectoryMoves(context, logs, loop, replicas);
    this.names =
        new LogNames(
            context.nodeId(),
            logs,
            loop,
            context.clock(),
            () -> applied,
            replicas,
            directoryMoves::isOnCopy);
  }

  /** Sets the leadership listener. Call before the first image. */
  public void onLeadership(LeadershipListener listener) {
    leadership = listener;
  }

  /**
   * Sets how the controller is asked to name logs. The future must complete even if no answer
   * comes. Call before the first image.
   */
  public void nameLogsWith(Function<List<LogName>, CompletableFuture<?>> controller) {
    names.sendWith(controller);
  }

  /**
   * Says that the metadata may have gone back in time since the logs were written. A partition that
   * is on other brokers may then have been moved here, so its log is set aside instead of erased.
   * Call before the first image.
   */
  public void distrustEarlierMoves() {
    unusedLogs.distrustEarlierMoves();
  }

  /**
   * Keeps the logs of moved replicas while another node has seen revisions that the quorum lacks.
   * This broker may have acted on such a revision too, and crashed before storing it.
   */
  public void keepMovedLogsWhile(BooleanSupplier isAnyNodeDiverged) {
    movedLogs.keepWhile(isAnyNodeDiverged);
  }

  // ---- any thread

  /** The replica of a partition, or null when this broker has none. */
  public @Nullable ReplicatedPartition partition(Uuid topicId, int partition) {
    return states.partition(topicId, partition);
  }

  /** The replica of a partition of the topic that has the name now. */
  public @Nullable ReplicatedPartition partition(String topic, int partition) {
    TopicImage image = context.image().get().topics().topic(topic);
    return image == null ? null : partition(image.id(), partition);
  }

  /** Whether this broker has recently got a new leader epoch of any existing partition. */
  public boolean wasElectedWithin(long nanos) {
    Long elected = electedNanos;
    return elected != null && context.clock().monotonicNanos() - elected < nanos;
  }

  public int nodeId() {
    return context.nodeId();
  }

  private boolean electsThisBroker(PartitionChange change) {
    return change.before() != null
        && change.after() != null
        && change.after().leader() == context.nodeId()
        && change.after().leaderEpoch() != change.before().leaderEpoch();
  }

  /** Whether this broker should have the replica, but its disk failed when it was opened. */
  public boolean isBroken(Uuid topicId, int partition) {
    ReplicaState state = states.get(topicId, partition);
    return state != null && state.isOffline() && state.partition() == null;
  }

  /** The replicas known to this broker that are offline because of a disk problem, by topic id. */
  public Map<Uuid, List<Integer>> offlineReplicas() {
    Map<Uuid, List<Integer>> offline = new HashMap<>();
    for (ReplicaState state : states.all(ReplicaState.class)) {
      if (state.isOffline()) {
        TopicPartitionId id = state.id();
        offline.computeIfAbsent(id.topicId(), topic -> new ArrayList<>()).add(id.partition());
      }
    }
    return offline;
  }

  /**
   * Returns replicas to service after their directory was reopened. The metadata must show by now
   * that they were offline, which ended the epochs in which they led.
   */
  public CompletableFuture<Void> reopen() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      if (!closed && started) {
        settleUnusedLogs();
        assignedReplicas().forEach(this::reopen);
      }
      done.complete(null);
    });
    return done;
  }

  /**
   * Deals with replicas whose data is damaged on disk: takes them out of service when others can
   * take over, and rebuilds those that the metadata show offline. Disposes of the logs of replicas
   * that were moved away, and of logs that have expired. Any thread.
   */
  void repair() {
    boolean unused = // the next check retries
        loop.tryExecute(() -> {
          if (!closed && started) {
            states.all(Open.class).forEach(this::replaceLogIfGivenUp);
            repairs.advance(applied);
            if (!states.areAllOpen()) { // each of these looks at every replica
              retryUnopened();
              movedLogs.advance();
            }
            expiringLogs.review(applied);
          }
        });
  }

  /**
   * Moves a replica to another log directory of this broker while it is in use. Any thread.
   *
   * @param directory the root of the directory
   * @return {@code NONE} when the move has begun or is not needed
   */
  public CompletableFuture<ErrorCode> moveTo(String topic, int partition, String directory) {
    return moveAllTo(List.of(new ReplicaName(topic, partition)), directory)
        .thenApply(errors -> errors.get(0));
  }

  /** A replica as a request names it. */
  public record ReplicaName(String topic, int partition) {}

  /** Like {@link #moveTo}, in one task of the registry's loop. The results keep the order. */
  public CompletableFuture<List<ErrorCode>> moveAllTo(List<ReplicaName> names, String directory) {
    CompletableFuture<List<ErrorCode>> answer = new CompletableFuture<>();
    boolean accepted =
        loop.tryExecute(() -> {
          DirectoryMoves.Target target = directoryMoves.target(directory);
          List<ErrorCode> errors = new ArrayList<>();
          for (ReplicaName name : names) {
            ReplicatedPartition replica = partition(name.topic(), name.partition());
            errors.add(
                replica == null
                    ? ErrorCode.REPLICA_NOT_AVAILABLE
                    : directoryMoves.begin(replica, target));
          }
          answer.complete(errors);
        });
    if (!accepted) {
      answer.complete(Collections.nCopies(names.size(), ErrorCode.REQUEST_TIMED_OUT));
    }
    return answer;
  }

  /**
   * Creates what moves replicas between the disks of this broker. The caller starts and stops it.
   * Call before the first image.
   *
   * @param measuringLoop waits for the file systems
   */
  public DirectoryBalancer newDirectoryBalancer(BrokerSettings settings, EventLoop measuringLoop) {
    return new DirectoryBalancer(
        context, logs, loop, states, directoryMoves, settings, measuringLoop);
  }

  /** Why balancing moves a replica to another directory; empty if it does not. */
  public String directoryMoveReason(TopicPartitionId id) {
    return directoryMoves.reasonOf(id);
  }

  /** When a log that was set aside expires; {@link Long#MAX_VALUE} if it stays until its purge. */
  public long expiresAtMs(SetAsideLog log) {
    return expiringLogs.expiresAtMs(log);
  }

  /** All replicas of this broker; a view that changes. */
  public Collection<ReplicatedPartition> partitions() {
    return states.partitions();
  }

  /**
   * Completes when the replicas of all images received so far exist. Tasks submitted to them
   * afterwards run after their roles have started. The replica of a recreated topic can appear
   * later, because it waits for its predecessor to stop.
   */
  public CompletableFuture<Void> settled() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    try {
      loop.execute(() -> done.complete(null));
    } catch (RejectedExecutionException e) {
      done.complete(null);
    }
    return done;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image) {
    if (delta.partitions().stream().anyMatch(this::electsThisBroker)) {
      electedNanos = context.clock().monotonicNanos();
    }
    loop.execute(() -> apply(delta, image));
  }

  /**
   * Ends all roles and fetchers; the logs stay open. The future completes when nothing touches them
   * any more.
   */
  public CompletableFuture<Void> close() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      closed = true;
      fetchers.close();
      movedLogs.close();
      List<CompletableFuture<Void>> stops = new ArrayList<>();
      for (ReplicatedPartition partition : states.partitions()) {
        stops.add(partition.stop("shutdown"));
      }
      CompletableFuture.allOf(stops.toArray(new CompletableFuture<?>[0]))
          .whenComplete((ok, failure) -> done.complete(null))
          .exceptionally(TaskFailures::reportIfBug);
    });
    return done;
  }

  // ---- the registry's loop

  private void apply(MetadataDelta delta, MetadataImage image) {
    if (closed) {
      return;
    }
    if (!started) {
      if (!showsThisLife(image)) {
        return;
      }
      started = true;
      applied = image;
      applyAll();
      return;
    }
    applied = image;
    change(delta);
    reconfigure(delta);
    if (Feature.REPLICA_VERSION.level(delta.before()) < Feature.REPLICA_VERSION.level(image)) {
      names.request(states.partitions());
    }
    if (!delta.before().topics().purged().equals(image.topics().purged())) {
      isolated(() -> new ErasureGate(image).eraseClosedLogs(logs));
    }
    if (!delta.createdTopics().isEmpty()) {
      Set<Uuid> created = new HashSet<>();
      delta.createdTopics().forEach(topic -> created.add(topic.id()));
      isolated(() -> unusedLogs.settleSetAside(created::contains));
    }
    if (delta.brokers().stream().anyMatch(image::isSlow)) {
      states.partitions().forEach(replica -> isolated(replica::dropSlowFollowers));
    }
  }

  private void change(MetadataDelta delta) {
    // Removals first: a topic that was created again must find its name free.
    for (PartitionChange change : delta.partitions()) {
      if (!change.isOn(context.nodeId())) {
        isolated(() -> remove(change));
      }
    }
    for (PartitionChange change : delta.partitions()) {
      PartitionImage after = change.after();
      if (after != null && change.isOn(context.nodeId())) {
        PartitionImage before = change.before();
        boolean isNew =
            before == null
                ? !delta.before().topics().deleted().containsKey(change.topicId())
                : !before.replicas().contains(context.nodeId());
        applyOrGiveUp(idOf(change), after, isNew);
      }
    }
  }

  /** A replica that cannot be created counts as offline, so that another one takes over. */
  private void applyOrGiveUp(TopicPartitionId id, PartitionImage state, boolean isNew) {
    if (!isolated(() -> applyState(id, state, isNew)) && states.partition(id) == null) {
      states.set(new Unopened(id, false, false));
    }
  }

  /**
   * Runs one part of a change, and returns whether it succeeded. A delta comes only once, so the
   * other parts must run in any case. The loop reports the failure afterwards.
   */
  private boolean isolated(Runnable part) {
    try {
      part.run();
      return true;
    } catch (RuntimeException | Error e) {
      loop.schedule(
          () -> {
            throw e;
          },
          0);
      return false;
    }
  }

  private boolean showsThisLife(MetadataImage image) {
    long epoch = context.brokerEpoch().getAsLong();
    BrokerImage self = image.cluster().broker(context.nodeId());
    return epoch >= 0 && self != null && self.epoch() >= epoch;
  }

  private void applyAll() {
    logs.logs().forEach(log -> log.followLogStart(true)); // before it gets its retention
    settleUnusedLogs();
    Map<TopicPartitionId, PartitionImage> assigned = assignedReplicas();
    assigned.forEach((id, state) -> applyOrGiveUp(id, state, false));
    logs.forgetMissingLogs(assigned.keySet());
  }

  private Map<TopicPartitionId, PartitionImage> assignedReplicas() {
    Map<TopicPartitionId, PartitionImage> assigned = new LinkedHashMap<>();
    for (TopicImage topic : applied.topics().byName()) {
      for (PartitionImage state : topic.partitions()) {
        if (state.replicas().contains(context.nodeId())) {
          assigned.put(new TopicPartitionId(topic.id(), topic.name(), state.partition()), state);
        }
      }
    }
    return assigned;
  }

  private void settleUnusedLogs() {
    isolated(() -> new ErasureGate(applied).eraseClosedLogs(logs));
    unusedLogs.find().forEach(id -> isolated(() -> unusedLogs.settle(id)));
    isolated(() -> unusedLogs.settleSetAside(topicId -> applied.topics().topic(topicId) != null));
  }

  // ---- opening a replica

  /**
   * @param isNew whether this broker cannot have held the replica before
   */
  private void applyState(TopicPartitionId id, PartitionImage state, boolean isNew) {
    ReplicaState now = states.get(id);
    ReplicatedPartition known = states.partition(id);
    if (known != null) {
      directoryMoves.deleteOriginalIfReplaced(known);
      applyIfNamed(known, state);
      changeFetcherIfOutdated(known);
    } else if (now instanceof Closing || now instanceof AwaitingName) {
      LOG.debug("a replica waits for the log of a deleted topic to close partition={}", id);
    } else if (states.isNameClosing(id)) {
      states.set(new AwaitingName(id, isNew));
    } else {
      open(id, state, isNew || (now instanceof Unopened unopened && unopened.isNew()));
    }
  }

  /** Every role begins here. */
  private void applyIfNamed(ReplicatedPartition replica, PartitionImage state) {
    if (names.admits(replica, state)) {
      replica.apply(state, target -> onRole(replica, target));
    }
  }

  /** Opens a replica after a wait, during which the partition may have moved or been renamed. */
  private void applyIfAssigned(TopicPartitionId id, boolean isNew) {
    TopicImage topic = applied.topics().topic(id.topicId());
    PartitionImage state = topic == null ? null : topic.partition(id.partition());
    if (!closed && topic != null && state != null && state.replicas().contains(context.nodeId())) {
      applyOrGiveUp(new TopicPartitionId(topic.id(), topic.name(), id.partition()), state, isNew);
    }
  }

  private void open(TopicPartitionId id, PartitionImage state, boolean isNew) {
    Action action = unusedLogs.settleBeforeOpening(id, state);
    if (action == Action.ERASE_AFTER_MOVE) {
      return; // The replica opens when MovedLogs has disposed of the old log.
    }
    try {
      if (action != Action.USE && logs.log(id) != null) {
        throw new LogStorageException("the log from before a move could not be set aside");
      }
      ReplicatedPartition partition = attached(logOf(id, state, isNew), -1);
      repairs.checkBeforeFirstRole(partition, state);
      enter(partition, state);
    } catch (LogStorageException e) {
      cannotOpen(id, isNew, e);
    }
  }

  private void cannotOpen(TopicPartitionId id, boolean isNew, LogStorageException failure) {
    ReplicaState before = states.get(id);
    boolean isTemporary = failure.isTemporary();
    if (before == null || !before.isOffline()) {
      LOG.error(
          "cannot open the log, partition is offline here partition={} reason={}",
          id,
          failure.getMessage(),
          isTemporary ? null : failure.getCause());
    }
    if (isTemporary || !(before instanceof Damaged)) {
      states.set(new Unopened(id, isTemporary, isTemporary && isNew));
    }
  }

  private void retryUnopened() {
    for (Unopened unopened : states.all(Unopened.class)) {
      if (unopened.isTemporary()) {
        applyIfAssigned(unopened.id(), unopened.isNew());
        if (unopened.equals(states.get(unopened.id()))) {
          return; // the process still has too many open files
        }
      }
    }
  }

  private void reopen(TopicPartitionId id, PartitionImage state) {
    ReplicatedPartition known = states.partition(id);
    if (known == null) {
      applyState(id, state, false);
    } else if (known.log().isOffline()) {
      try {
        replace(logOf(id, state, false), state);
      } catch (LogStorageException e) {
        LOG.debug("a replica stays offline partition={}", id, e);
      }
    }
  }

  private PartitionLog logOf(TopicPartitionId id, PartitionImage state, boolean isNew) {
    LogConfig config = context.topicConfigs().logConfig(id.topic());
    return logs.getOrCreate(id, config, isNew, state.logOf(context.nodeId()));
  }

  /** Replaces a replica whose log is out of service with a replica on a new log. */
  private void replace(PartitionLog log, PartitionImage state) {
    ReplicatedPartition known = states.partition(log.id());
    ReplicatedPartition fresh = attached(log, known == null ? -1 : known.lastLedEpoch());
    if (known != null) {
      fetchers.unassign(known.id());
      known.stop("its log was opened again");
    }
    enter(fresh, state);
  }

  /** Gives a replica the role that it had, on a log with the same records. */
  private void continueOn(ReplicatedPartition stopped, PartitionLog log) {
    TopicPartitionId id = stopped.id();
    PartitionImage state = applied.topics().partition(id.topicId(), id.partition());
    if (state != null) {
      ReplicatedPartition replica = attached(log, -1);
      replica.continueFrom(stopped);
      replica.reconfigure(); // the stopped replica ignored changes
      enter(replica, state);
    }
  }

  private ReplicatedPartition attached(PartitionLog log, int endedEpoch) {
    log.followLogStart(true); // until it leads
    ReplicatedPartition partition = new ReplicatedPartition(log, context, endedEpoch);
    partition.attach(leadership);
    return partition;
  }

  private void enter(ReplicatedPartition partition, PartitionImage state) {
    applyIfNamed(partition, state);
    // Publish the replica after its first role is queued, so that later tasks run after it.
    states.set(new Open(partition, new EpochTimer(context)));
  }

  // ---- removing a replica

  private void remove(PartitionChange change) {
    TopicPartitionId id = idOf(change);
    ReplicaState now = states.get(id);
    if (now == null || now instanceof Closing) {
      return;
    }
    if (now instanceof AwaitingName) {
      states.remove(id);
    } else if (change.after() == null) {
      states.set(new Closing(id));
      // Setting a log aside may block, so it must not run on the append loop.
      endWrites(id, stop(now, "topic deleted"))
          .thenRunAsync(() -> finishClosing(id, () -> unusedLogs.settleDeleted(id), false), loop)
          .exceptionally(TaskFailures::reportIfBug);
    } else if (!(now instanceof Moved)) {
      states.remove(id); // requests must not find a stopped replica
      states.set(new Moved(id, stop(now, "replica moved away"), new EpochTimer(context), false));
    }
  }

  private void replaceLogIfGivenUp(Open replica) {
    ReplicaRole.GivenUp givenUp = replica.partition().givenUp();
    if (givenUp == null) {
      return;
    }
    TopicPartitionId id = replica.id();
    PartitionImage state = applied.topics().partition(id.topicId(), id.partition());
    if (state != null && !replica.isOffline() && givenUp.leaderEpoch() == state.leaderEpoch()) {
      states.set(new Closing(id));
      endWrites(id, stop(replica, "its log is being set aside"))
          .thenRunAsync(() -> finishClosing(id, () -> setAside(id, givenUp.expiry()), true), loop)
          .exceptionally(TaskFailures::reportIfBug);
    }
  }

  /** After a failure the old log stays offline, so no empty log can take its place. */
  private void setAside(TopicPartitionId id, SetAsideLog.@Nullable Expiry expiry) {
    try {
      if (!closed) {
        logs.supersede(id, expiry);
      }
    } catch (LogStorageException e) {
      LOG.error("cannot set a log aside partition={}", id, e);
    }
  }

  /** The result completes when no role uses the log any more. */
  private CompletableFuture<Void> stop(ReplicaState state, String reason) {
    if (state instanceof Moved moved) {
      return moved.stopped();
    }
    fetchers.unassign(state.id());
    directoryMoves.cancel(state.id());
    ReplicatedPartition partition = state.partition();
    return partition == null ? CompletableFuture.completedFuture(null) : partition.stop(reason);
  }

  /** An undelete may open the files again, so this instance of the log must not write later. */
  private CompletableFuture<Void> endWrites(TopicPartitionId id, CompletableFuture<Void> stopped) {
    PartitionLog log = logs.log(id);
    if (log == null || applied.topics().isPurged(id.topicId())) {
      return stopped;
    }
    return stopped.thenRunAsync(
        () -> log.takeOutOfService("it is being set aside"),
        task -> log.appendLoop().schedule(task, 0)); // is never rejected
  }

  /** Frees the name of a closed log, and opens the replicas that have waited for that. */
  private void finishClosing(TopicPartitionId id, Runnable freeName, boolean startsEmpty) {
    states.remove(id);
    isolated(freeName);
    applyIfAssigned(id, startsEmpty); // a deleted topic may have been undeleted
    TopicImage successor = applied.topics().topic(id.topic());
    if (successor != null
        && states.get(successor.id(), id.partition()) instanceof AwaitingName waiting) {
      states.remove(waiting.id());
      applyIfAssigned(waiting.id(), waiting.isNew());
    }
  }

  // ---- roles and settings

  /** Called on the append loop; hands over, so that roles of a partition arrive in their order. */
  private void onRole(ReplicatedPartition partition, @Nullable FetchTarget target) {
    try {
      loop.execute(() -> follow(partition, target));
    } catch (RejectedExecutionException stopping) {
      LOG.debug("ignoring a role change during shutdown partition={}", partition.id(), stopping);
    }
  }

  private void follow(ReplicatedPartition partition, @Nullable FetchTarget target) {
    if (closed || states.partition(partition.id()) != partition) {
      return;
    }
    if (target == null) {
      fetchers.unassign(partition.id());
    } else {
      fetchers.assign(target);
    }
  }

  private static TopicPartitionId idOf(PartitionChange change) {
    return new TopicPartitionId(change.topicId(), change.topic(), change.partition());
  }

  private void reconfigure(MetadataDelta delta) {
    Set<ConfigResource> changed = new LinkedHashSet<>(delta.configs());
    for (var mirror : applied.links().mirrors().entriesNotIn(delta.before().links().mirrors())) {
      TopicImage topic = applied.topics().topic(mirror.getKey());
      if (topic != null) { // its retention depends on its state
        changed.add(ConfigResource.topic(topic.name()));
      }
    }
    for (var letters :
        applied.topics().deadLetters().entriesNotIn(delta.before().topics().deadLetters())) {
      TopicImage topic = applied.topics().topic(letters.getKey());
      if (topic != null
          && letters.getValue().isTracked()
              != delta.before().topics().deadLettersOf(topic.id()).isTracked()) {
        changed.add(ConfigResource.topic(topic.name()));
      }
    }
    for (ConfigResource resource : changed) {
      boolean ofBroker =
          resource.equals(ConfigResource.BROKER_DEFAULT)
              || resource.equals(ConfigResource.broker(context.nodeId()));
      if (ofBroker) {
        states.partitions().forEach(replica -> isolated(() -> reconfigure(replica)));
      }
      TopicImage topic =
          resource.type() == ConfigResource.Type.TOPIC
              ? applied.topics().topic(resource.name())
              : null;
      for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
        ReplicatedPartition partition = partition(topic.id(), i);
        if (partition != null) {
          isolated(() -> reconfigure(partition));
        }
      }
    }
  }

  private void reconfigure(ReplicatedPartition partition) {
    partition.reconfigure();
    changeFetcherIfOutdated(partition);
  }

  private void changeFetcherIfOutdated(ReplicatedPartition partition) {
    if (fetchers.isOutdated(partition.id())) {
      partition.renewFetchTarget();
      // All partitions leave before the first new target arrives, so that they spread evenly.
      fetchers.unassign(partition.id());
    }
  }
}

package io.millrace.replication;

import io.millrace.api.Internal;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.concurrent.EventLoop;
import io.millrace.concurrent.TaskFailures;
import io.millrace.log.LogConfig;
import io.millrace.log.LogManager;
import io.millrace.log.LogStorageException;
import io.millrace.log.PartitionLog;
import io.millrace.log.SetAsideLog;
import io.millrace.log.TopicPartitionId;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.image.MetadataDelta;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionChange;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.replication.follower.FetchTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of this broker. Creates, updates and removes them according to the metadata, and
 * assigns followers to fetchers.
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

  private record Key(Uuid topicId, int partition) {}

  /**
   * A log from before its replica was moved to other brokers.
   *
   * @param stopped completes when nothing uses the log any more
   */
  private record MovedLog(TopicPartitionId id, CompletableFuture<Void> stopped) {
    static MovedLog unused(TopicPartitionId id) {
      return new MovedLog(id, CompletableFuture.completedFuture(null));
    }
  }

  private record Successor(TopicPartitionId id, boolean isNew) {}

  /** When this broker first saw a leader epoch in the metadata. */
  private record Leading(int leaderEpoch, long sinceNanos) {}

  private final ReplicaContext context;
  private final LogManager logs;
  private final EventLoop loop;
  private final FetcherPool fetchers;

  /** Written on the registry's loop alone. */
  private final ConcurrentHashMap<Key, ReplicatedPartition> partitions = new ConcurrentHashMap<>();

  /** Replicas whose log could not be opened; answered as failed disks. */
  private final Set<Key> broken = ConcurrentHashMap.newKeySet();

  /**
   * Broken replicas that are tried again because the process had too many open files, each with
   * whether it is new here.
   */
  private final Map<TopicPartitionId, Boolean> lackDescriptors = new HashMap<>();

  /**
   * Damaged replicas that are the last in-sync one and cannot be opened. They stay offline until
   * the topic allows unclean elections or another replica leads.
   */
  private final Set<Key> stranded = new HashSet<>();

  /** Damaged replicas whose repair failed, so that each is logged once. It is tried again. */
  private final Set<Key> failedRepairs = new HashSet<>();

  /**
   * Logs to delete, as soon as another broker has led the partition for a while. The replica may be
   * back by then.
   */
  private final Map<Key, MovedLog> moved = new HashMap<>();

  /** The directory names of deleted topics' logs that their roles may still write to. */
  private final Set<String> namesInUse = new HashSet<>();

  /** The replicas of new topics that wait for one of these names. */
  private final Map<String, Successor> successors = new HashMap<>();

  /** Other brokers' leaderships of partitions that are damaged here, or were moved away. */
  private final Map<Key, Leading> leading = new HashMap<>();

  private final DirectoryMoves directoryMoves;
  private volatile LeadershipListener leadership = LeadershipListener.NONE;
  private volatile @Nullable Long electedNanos;
  private MetadataImage applied = MetadataImage.EMPTY;
  private volatile boolean trustsEarlierMoves = true;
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
    this.directoryMoves =
        new DirectoryMoves(
            context,
            logs,
            loop,
            new DirectoryMoves.Replicas() {
              @Override
              public boolean has(ReplicatedPartition replica) {
                return !closed && partitions.get(keyOf(replica.id())) == replica;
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
            });
  }

  /** Sets the leadership listener. Call before the first image. */
  public void onLeadership(LeadershipListener listener) {
    leadership = listener;
  }

  /**
   * Says that the metadata may have gone back in time since the logs were written. A partition that
   * is on other brokers may then have been moved here, so its log is set aside instead of erased.
   * Call before the first image.
   */
  @Internal
  public void distrustEarlierMoves() {
    trustsEarlierMoves = false;
  }

  // ---- any thread

  /** The replica of a partition, or null when this broker has none. */
  public @Nullable ReplicatedPartition partition(Uuid topicId, int partition) {
    return partitions.get(new Key(topicId, partition));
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
    return broken.contains(new Key(topicId, partition));
  }

  /** The replicas known to this broker that are offline because of a disk problem, by topic id. */
  public Map<Uuid, List<Integer>> offlineReplicas() {
    Map<Uuid, List<Integer>> offline = new HashMap<>();
    broken.forEach(
        key -> offline.computeIfAbsent(key.topicId, id -> new ArrayList<>()).add(key.partition));
    partitions.forEach(
        (key, replica) -> {
          if (replica.log().isOffline()) {
            offline.computeIfAbsent(key.topicId, id -> new ArrayList<>()).add(key.partition);
          }
        });
    return offline;
  }

  /**
   * Returns replicas to service after their directory was reopened. The metadata must show by now
   * that they were offline, which ended the epochs in which they led.
   */
  public CompletableFuture<Void> reopen() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(
        () -> {
          if (!closed && started) {
            putUnusedLogsAway();
            for (TopicImage topic : applied.topics().byName()) {
              for (PartitionImage state : topic.partitions()) {
                if (state.replicas().contains(context.nodeId())) {
                  reopen(new TopicPartitionId(topic.id(), topic.name(), state.partition()), state);
                }
              }
            }
          }
          done.complete(null);
        });
    return done;
  }

  /**
   * Deals with replicas whose data is damaged on disk: takes them out of service when others can
   * take over, and rebuilds those that the metadata show offline. Deletes the logs of replicas that
   * were moved away. Any thread.
   */
  void repair() {
    boolean unused = // the next check retries
        loop.tryExecute(
            () -> {
              if (!closed && started) {
                partitions.values().forEach(this::takeOutOfServiceIfDamaged);
                logs.damagedLogs().forEach(this::repair);
                openWaitingLogs();
                deleteMovedLogs();
              }
            });
  }

  private void openWaitingLogs() {
    for (TopicPartitionId id : List.copyOf(lackDescriptors.keySet())) {
      boolean isNew = Boolean.TRUE.equals(lackDescriptors.remove(id));
      PartitionImage state = applied.topics().partition(id.topicId(), id.partition());
      if (state != null && broken.contains(keyOf(id))) {
        applyState(id, state, isNew);
      }
      if (lackDescriptors.containsKey(id)) {
        return; // there are still too few
      }
    }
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
  @Internal
  public record ReplicaName(String topic, int partition) {}

  /** Like {@link #moveTo}, in one task of the registry's loop. The results keep the order. */
  @Internal
  public CompletableFuture<List<ErrorCode>> moveAllTo(List<ReplicaName> names, String directory) {
    CompletableFuture<List<ErrorCode>> answer = new CompletableFuture<>();
    boolean accepted =
        loop.tryExecute(
            () -> {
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

  /** All replicas of this broker; a view that changes. */
  public Collection<ReplicatedPartition> partitions() {
    return partitions.values();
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
    loop.execute(
        () -> {
          closed = true;
          fetchers.close();
          List<CompletableFuture<Void>> stops = new ArrayList<>();
          for (ReplicatedPartition partition : partitions.values()) {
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
      applyAll(image);
      return;
    }
    applied = image;
    change(delta);
    reconfigure(delta);
    if (!delta.before().topics().purged().equals(image.topics().purged())) {
      isolated(() -> new ErasureGate(image).eraseClosedLogs(logs));
    }
    if (!delta.createdTopics().isEmpty()) {
      Set<Uuid> created = new HashSet<>();
      delta.createdTopics().forEach(topic -> created.add(topic.id()));
      isolated(() -> sortOutKeptLogs(created::contains));
    }
    if (delta.brokers().stream().anyMatch(image::isSlow)) {
      partitions.values().forEach(replica -> isolated(replica::dropSlowFollowers));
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
    if (!isolated(() -> applyState(id, state, isNew)) && !partitions.containsKey(keyOf(id))) {
      broken.add(keyOf(id));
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

  private void applyAll(MetadataImage image) {
    logs.logs().forEach(log -> log.followLogStart(true)); // before it gets its retention
    putUnusedLogsAway();

    Set<TopicPartitionId> expected = new HashSet<>();
    for (TopicImage topic : image.topics().byName()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.replicas().contains(context.nodeId())) {
          TopicPartitionId id =
              new TopicPartitionId(topic.id(), topic.name(), partition.partition());
          expected.add(id);
          applyOrGiveUp(id, partition, false);
        }
      }
    }
    logs.forgetMissingLogs(expected);
  }

  /** Deals with each log on the disks that is no replica of this broker. */
  private void putUnusedLogsAway() {
    Set<TopicPartitionId> found = new LinkedHashSet<>();
    logs.logs().forEach(log -> found.add(log.id()));
    found.addAll(logs.unopenedLogs());
    found.addAll(replicasOfDeletedTopics()); // a log without a readable id is in neither list
    for (TopicPartitionId id : found) {
      if (!partitions.containsKey(keyOf(id)) && !namesInUse.contains(id.directoryName())) {
        isolated(() -> putAwayIfUnused(id));
      }
    }
    isolated(() -> new ErasureGate(applied).eraseClosedLogs(logs));
    isolated(() -> sortOutKeptLogs(topicId -> applied.topics().topic(topicId) != null));
  }

  private List<TopicPartitionId> replicasOfDeletedTopics() {
    List<TopicPartitionId> replicas = new ArrayList<>();
    for (var deleted : applied.topics().deleted().values()) {
      TopicImage topic = deleted.topic();
      for (PartitionImage state : topic.partitions()) {
        if (state.replicas().contains(context.nodeId())) {
          replicas.add(new TopicPartitionId(topic.id(), topic.name(), state.partition()));
        }
      }
    }
    return replicas;
  }

  private void putAwayIfUnused(TopicPartitionId id) {
    TopicImage topic = applied.topics().topic(id.topicId());
    if (topic == null || !topic.name().equals(id.topic())) {
      putAway(id);
      return;
    }
    PartitionImage state = topic.partition(id.partition());
    if (state != null && state.replicas().contains(context.nodeId())) {
      return;
    }
    PartitionLog log = logs.log(id);
    if (state == null || (log != null && log.latestEpoch() > state.leaderEpoch())) {
      setAside(id, logs::setAside); // it is newer than the metadata
    } else if (mayBeTheOnlyCopy(id)) {
      LOG.warn("setting aside a log that may be newer than the metadata, partition={}", id);
      setAside(id, logs::setAside);
    } else if (moved.putIfAbsent(keyOf(id), MovedLog.unused(id)) == null) {
      LOG.info("replica was moved to other brokers while this one was down, partition={}", id);
    }
  }

  /** Whether the metadata may be older than a move of this partition to this broker. */
  private boolean mayBeTheOnlyCopy(TopicPartitionId id) {
    PartitionLog log = logs.log(id);
    return !trustsEarlierMoves
        && !moved.containsKey(keyOf(id))
        && (log == null || log.logEndOffset() > 0);
  }

  /** Frees the name of a log whose topic is gone, or was gone for a while. */
  private void putAway(TopicPartitionId id) {
    if (applied.topics().isPurged(id.topicId())) {
      new ErasureGate(applied).erasePurgedLog(logs, id);
    } else {
      setAside(id, applied.topics().isKept(id.topicId()) ? logs::keep : logs::keepUnknown);
    }
  }

  private static void setAside(TopicPartitionId id, Consumer<TopicPartitionId> how) {
    try {
      how.accept(id);
    } catch (LogStorageException e) {
      LOG.error("cannot set a log aside partition={}", id, e);
    }
  }

  /** Deals with the closed logs of existing topics that this broker is not going to open. */
  private void sortOutKeptLogs(Predicate<Uuid> topics) {
    for (SetAsideLog kept : logs.setAsideLogs(topics)) {
      TopicPartitionId id = kept.id();
      PartitionImage state = applied.topics().partition(id.topicId(), id.partition());
      if (state != null && state.replicas().contains(context.nodeId())) {
        continue;
      }
      if (state != null && kept.reason() == SetAsideLog.Reason.DELETED && !mayBeTheOnlyCopy(id)) {
        moved.putIfAbsent(keyOf(id), MovedLog.unused(id));
      } else {
        setAside(id, logs::setAside); // the topic came back without this log
      }
    }
  }

  /**
   * @param isNew whether this broker cannot have held the replica before
   */
  private void applyState(TopicPartitionId id, PartitionImage state, boolean isNew) {
    Key key = new Key(id.topicId(), id.partition());
    ReplicatedPartition known = partitions.get(key);
    if (known == null && namesInUse.contains(id.directoryName())) {
      successors.merge(
          id.directoryName(),
          new Successor(id, isNew),
          (first, later) -> first.id.equals(id) ? first : later);
      return;
    }
    if (known == null && mustStartEmpty(id, state) && mayBeTheOnlyCopy(id)) {
      setAside(id, logs::setAside);
      if (logs.log(id) != null) {
        broken.add(key);
        return;
      }
    }
    if (known == null && mustStartEmpty(id, state)) {
      moved.putIfAbsent(key, MovedLog.unused(id));
      return; // created again when the former log is deleted
    }
    moved.remove(key); // if it is back before its log was deleted, it continues with the log
    ReplicatedPartition partition = known == null ? open(id, key, isNew, -1) : known;
    if (partition != null && known == null && !state.isr().equals(List.of(context.nodeId()))) {
      // Before its first role: other replicas have all its records.
      String damage = partition.log().damage();
      if (damage != null) {
        partition.takeOutOfService("its data is damaged: " + damage);
      }
    }
    if (partition != null) {
      enter(key, partition, state);
    }
  }

  /**
   * Whether the log here must not be continued. The partition may have been moved away from this
   * broker and back, and compaction may have removed tombstones from the other replicas in between.
   * The log would bring the deleted keys back. A log that a move has begun to copy cannot be
   * distinguished from such a log after a restart, and is copied again.
   */
  private boolean mustStartEmpty(TopicPartitionId id, PartitionImage state) {
    PartitionLog log = logs.log(id);
    return log != null
        && !log.isOffline()
        && state.isBeingAdded(context.nodeId())
        && !state.isr().contains(context.nodeId())
        && !state.eligible().contains(context.nodeId())
        && context.topicConfigs().logConfig(id.topic()).compaction().enabled();
  }

  private void reopen(TopicPartitionId id, PartitionImage state) {
    Key key = new Key(id.topicId(), id.partition());
    ReplicatedPartition known = partitions.get(key);
    if (known == null) {
      applyState(id, state, false);
      return;
    }
    if (!known.log().isOffline()) {
      return;
    }
    ReplicatedPartition fresh = open(id, key, false, known.lastLedEpoch());
    if (fresh != null) {
      replace(known, fresh, state);
    }
  }

  private void takeOutOfServiceIfDamaged(ReplicatedPartition partition) {
    String damage = partition.log().damage();
    if (damage == null || partition.log().isOffline()) {
      return;
    }
    TopicImage topic = applied.topics().topic(partition.id().topicId());
    PartitionImage state = topic == null ? null : topic.partition(partition.id().partition());
    if (topic != null
        && state != null
        && RepairRule.canLeaveService(
            applied, topic, state, context.nodeId(), context.standing().get(), partition::blocks)) {
      partition.takeOutOfService("its data is damaged: " + damage);
    }
  }

  private void repair(TopicPartitionId id, String damage) {
    TopicImage topic = applied.topics().topic(id.topicId());
    PartitionImage state = topic == null ? null : topic.partition(id.partition());
    if (topic == null || state == null || !state.replicas().contains(context.nodeId())) {
      return; // left alone, as all logs that belong to no partition of this broker
    }
    if (!RepairRule.isOffline(applied, topic, state, context.nodeId())) {
      return; // the controller does not know yet
    }
    boolean mayLoseRecords = applied.allowsUncleanElection(id.topic());
    RepairRule.Repair repair = RepairRule.repair(state, context.nodeId(), mayLoseRecords);
    Key key = keyOf(id);
    if (repair == RepairRule.Repair.WAIT
        || (repair == RepairRule.Repair.REBUILD && !isLedForLong(key, state))
        || (repair == RepairRule.Repair.RESUME && !mayLoseRecords && stranded.contains(key))) {
      return;
    }
    ReplicatedPartition known = partitions.get(key);
    int endedEpoch = known == null ? -1 : known.lastLedEpoch();
    try {
      LogConfig config = context.topicConfigs().logConfig(id.topic());
      PartitionLog log = repair == RepairRule.Repair.RESUME ? logs.resume(id, config) : null;
      if (log == null && repair == RepairRule.Repair.RESUME && !mayLoseRecords) {
        strand(key, id, damage);
        return;
      }
      log = log == null ? logs.rebuild(id, config) : log;
      stranded.remove(key);
      failedRepairs.remove(key);
      leading.remove(key);
      replace(known, attached(key, log, endedEpoch), state);
    } catch (LogStorageException e) {
      if (failedRepairs.add(key)) {
        LOG.error("cannot repair a damaged replica partition={} reason={}", id, e.getMessage());
      }
    }
  }

  /**
   * Whether the leader has led for so long that it must be alive. The controller takes a while to
   * notice that a broker is gone, and longer after its own start: after a power cut the metadata
   * still show leaders that never come back.
   */
  private boolean isLedForLong(Key key, PartitionImage state) {
    long now = context.clock().monotonicNanos();
    Leading known = leading.get(key);
    if (known == null
        || known.leaderEpoch != state.leaderEpoch()
        || context.standing().get() != BrokerStanding.CONFIRMED) {
      leading.put(key, new Leading(state.leaderEpoch(), now));
      return false;
    }
    return now - known.sinceNanos
        > TimeUnit.MILLISECONDS.toNanos(context.config().replicaLagTimeMaxMs());
  }

  private void strand(Key key, TopicPartitionId id, String damage) {
    stranded.add(key);
    LOG.error(
        "partition stays offline: its last in-sync replica is damaged here. To continue with what"
            + " other replicas or this one have left, set unclean.leader.election.enable=true on"
            + " the topic. This replica then loses the damaged segment and all later ones; their"
            + " files move to a subdirectory former.N. partition={} damage={}",
        id,
        damage);
  }

  /** Replaces a replica whose log is out of service with one on a new log. */
  private void replace(
      @Nullable ReplicatedPartition known, ReplicatedPartition fresh, PartitionImage state) {
    if (known != null) {
      fetchers.unassign(known.id());
      known.stop("its log was opened again");
    }
    enter(keyOf(fresh.id()), fresh, state);
  }

  /** Gives a replica the role that it had, on a log with the same records. */
  private void continueOn(ReplicatedPartition stopped, PartitionLog log) {
    TopicPartitionId id = stopped.id();
    PartitionImage state = applied.topics().partition(id.topicId(), id.partition());
    if (state != null) {
      ReplicatedPartition replica = attached(keyOf(id), log, -1);
      replica.continueFrom(stopped);
      replica.reconfigure(); // the stopped replica ignored changes
      enter(keyOf(id), replica, state);
    }
  }

  private void enter(Key key, ReplicatedPartition partition, PartitionImage state) {
    partition.apply(state, target -> onRole(partition, target));
    // Publish the replica after its first role is queued, so that later tasks run after it.
    partitions.put(key, partition);
  }

  private @Nullable ReplicatedPartition open(
      TopicPartitionId id, Key key, boolean isNew, int endedEpoch) {
    try {
      LogConfig config = context.topicConfigs().logConfig(id.topic());
      PartitionLog log =
          logs.getOrCreate(id, config, isNew || lackDescriptors.getOrDefault(id, false));
      lackDescriptors.remove(id);
      return attached(key, log, endedEpoch);
    } catch (LogStorageException e) {
      if (e.isTemporary()) {
        lackDescriptors.merge(id, isNew, Boolean::logicalOr);
      }
      if (!partitions.containsKey(key) && broken.add(key)) {
        LOG.error(
            "cannot open the log, partition is offline here partition={} reason={}",
            id,
            e.getMessage(),
            e.isTemporary() ? null : e.getCause());
      }
      return null;
    }
  }

  private ReplicatedPartition attached(Key key, PartitionLog log, int endedEpoch) {
    log.followLogStart(true); // until it leads
    ReplicatedPartition partition = new ReplicatedPartition(log, context, endedEpoch);
    partition.attach(leadership);
    broken.remove(key);
    return partition;
  }

  private void remove(PartitionChange change) {
    Key key = new Key(change.topicId(), change.partition());
    TopicPartitionId id = idOf(change);
    boolean topicGone = change.after() == null;
    boolean wasBroken = broken.remove(key);
    ReplicatedPartition partition = partitions.remove(key);
    if (partition != null || wasBroken) {
      stranded.remove(key);
      failedRepairs.remove(key);
      leading.remove(key);
      fetchers.unassign(id);
      directoryMoves.cancel(id);
      moved.put(
          key,
          new MovedLog(
              id,
              partition == null
                  ? CompletableFuture.completedFuture(null)
                  : partition.stop(topicGone ? "topic deleted" : "replica moved away")));
    }
    MovedLog log = topicGone ? moved.remove(key) : null;
    if (log != null) {
      leading.remove(key);
      namesInUse.add(id.directoryName());
      // Deleting may block, so it must not run on the append loop.
      endWrites(log)
          .thenRunAsync(() -> deleteAndOpenSuccessor(id), loop)
          .exceptionally(TaskFailures::reportIfBug);
    }
  }

  /** A log that is kept may be opened again, so this instance must not write to its files later. */
  private CompletableFuture<Void> endWrites(MovedLog removed) {
    PartitionLog log = logs.log(removed.id);
    if (log == null || applied.topics().isPurged(removed.id.topicId())) {
      return removed.stopped;
    }
    return removed.stopped.thenRunAsync(
        () -> log.takeOutOfService("its topic was deleted"),
        task -> log.appendLoop().schedule(task, 0)); // is never rejected
  }

  /**
   * Keeps or deletes the log of a deleted topic, and opens that of a new topic with the same name.
   * Files are addressed by their paths, so the old role could otherwise change the files of the new
   * log.
   */
  private void deleteAndOpenSuccessor(TopicPartitionId deleted) {
    try {
      putAway(deleted);
    } finally {
      openSuccessor(deleted.directoryName());
    }
  }

  private void openSuccessor(String directoryName) {
    namesInUse.remove(directoryName);
    Successor next = successors.remove(directoryName);
    if (next == null || closed) {
      return;
    }
    PartitionImage state = applied.topics().partition(next.id.topicId(), next.id.partition());
    if (state != null && state.replicas().contains(context.nodeId())) {
      applyState(next.id, state, next.isNew);
    }
  }

  /**
   * The metadata remove a replica only when others have all its records. If those were lost right
   * after that, this log would be the only copy, so it stays until another broker is certain to be
   * the leader. A replica that came back in the meantime then starts with an empty log.
   */
  private void deleteMovedLogs() {
    ErasureGate gate = new ErasureGate(applied);
    for (Map.Entry<Key, MovedLog> entry : List.copyOf(moved.entrySet())) {
      Key key = entry.getKey();
      PartitionImage state = applied.topics().partition(key.topicId, key.partition);
      if (state != null
          && gate.hasMoved(entry.getValue().id, context.nodeId())
          && isLedForLong(key, state)
          && entry.getValue().stopped.isDone()) {
        moved.remove(key);
        leading.remove(key);
        TopicPartitionId id = entry.getValue().id;
        gate.eraseMovedLog(logs, id, context.nodeId());
        if (state.replicas().contains(context.nodeId())) {
          applyState(id, state, true);
        }
      }
    }
  }

  /** Called on the append loop; hands over, so that roles of a partition arrive in their order. */
  private void onRole(ReplicatedPartition partition, @Nullable FetchTarget target) {
    try {
      loop.execute(() -> follow(partition, target));
    } catch (RejectedExecutionException stopping) {
      LOG.debug("ignoring a role change during shutdown partition={}", partition.id(), stopping);
    }
  }

  private void follow(ReplicatedPartition partition, @Nullable FetchTarget target) {
    if (closed || partitions.get(keyOf(partition.id())) != partition) {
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

  private static Key keyOf(TopicPartitionId id) {
    return new Key(id.topicId(), id.partition());
  }

  private void reconfigure(MetadataDelta delta) {
    Set<ConfigResource> changed = new LinkedHashSet<>(delta.configs());
    for (var mirror : applied.links().mirrors().entriesNotIn(delta.before().links().mirrors())) {
      TopicImage topic = applied.topics().topic(mirror.getKey());
      if (topic != null) { // its retention depends on its state
        changed.add(ConfigResource.topic(topic.name()));
      }
    }
    for (ConfigResource resource : changed) {
      boolean ofBroker =
          resource.equals(ConfigResource.BROKER_DEFAULT)
              || resource.equals(ConfigResource.broker(context.nodeId()));
      if (ofBroker) {
        partitions.values().forEach(replica -> isolated(replica::reconfigure));
      }
      TopicImage topic =
          resource.type() == ConfigResource.Type.TOPIC
              ? applied.topics().topic(resource.name())
              : null;
      for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
        ReplicatedPartition partition = partition(topic.id(), i);
        if (partition != null) {
          isolated(partition::reconfigure);
        }
      }
    }
  }
}

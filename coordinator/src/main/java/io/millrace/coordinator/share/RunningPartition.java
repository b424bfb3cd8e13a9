package io.millrace.coordinator.share;

import io.millrace.common.concurrent.ConfinedTo;
import io.millrace.common.concurrent.EventLoop;
import io.millrace.common.concurrent.HeapAccount;
import io.millrace.common.concurrent.TaskFailures;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.share.SharePartitionAdmin.Description;
import io.millrace.coordinator.share.log.ReadLimits;
import io.millrace.coordinator.share.log.RecordReader;
import io.millrace.coordinator.share.log.Selection;
import io.millrace.coordinator.share.partition.Acknowledgement;
import io.millrace.coordinator.share.partition.DeliveryRules;
import io.millrace.coordinator.share.partition.Reservation;
import io.millrace.coordinator.share.partition.ShareMetric;
import io.millrace.coordinator.share.partition.SharePartition;
import io.millrace.coordinator.share.settings.ShareSettings;
import io.millrace.coordinator.share.state.Change;
import io.millrace.coordinator.share.state.DeadLetterSource;
import io.millrace.coordinator.share.state.OffsetRange;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.record.ReadMemory;
import io.millrace.protocol.record.RecordTimes;
import io.millrace.replication.delayed.DelayedFetch;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a {@link SharePartition} with the clock, the log and the waiting fetches. After {@link
 * #stop}, reads and writes that are still in progress have no effect.
 */
@ConfinedTo("the group's loop")
final class RunningPartition {
  private static final Logger LOG = LoggerFactory.getLogger(RunningPartition.class);
  private static final long READ_RETRY_MS = 200;

  /** A description that gets no memory in this time goes without the age of the oldest record. */
  private static final long DESCRIBE_WAIT_MS = 1_000;

  /** How many open offsets are tried for the oldest record: the first ones may be markers. */
  private static final int OLDEST_CANDIDATES = 1_000;

  private final LocalGroup group;
  private final PartitionHost host;
  private final SharePartition partition;
  private final LookAhead lookAhead;
  private final DeadLetterWriter deadLetters;
  private final List<CompletableFuture<SharePartition>> awaitingScan = new ArrayList<>();
  private final HeapAccount memory;
  private RecordReader reader;

  /** The group's settings with a queue's defaults, and those that they were derived with. */
  private @Nullable ShareSettings queueSettings;

  private @Nullable ShareSettings groupSettings;
  private Map<ShareMetric, Long> published = Map.of();
  private EventLoop.@Nullable Timer alarm;
  private long alarmMillis;
  private @Nullable DelayedFetch logWatch;
  private long seenEnd;
  private long reportedLost;
  private long reportedDropped;
  private String readProblem = "";
  private boolean hadProblem;
  private boolean paused;
  private boolean touched;
  private boolean stopped;

  RunningPartition(LocalGroup group, PartitionHost host) {
    this.group = group;
    this.host = host;
    this.partition = new SharePartition(host.journal(), currentRules(), group.context().metrics());
    this.reader = newReader();
    this.reportedLost = partition.lostToRetention();
    this.reportedDropped = dropped();
    this.memory = new HeapAccount(group.context().budget());
    this.lookAhead = new LookAhead(group, this, partition, host.journal());
    this.deadLetters = new DeadLetterWriter(group, host, this, partition);
  }

  @SuppressWarnings("ReferenceEquality") // changed settings are a new object
  private DeliveryRules currentRules() {
    ShareSettings settings = group.settings();
    boolean usesHeaders = host.log().usesHeaders();
    if (!usesHeaders && !host.journal().ledger().isQueue()) {
      return new DeliveryRules(settings, false);
    }
    if (queueSettings == null || settings != groupSettings) {
      groupSettings = settings;
      queueSettings = group.queueSettings(host.log().topic());
    }
    return new DeliveryRules(queueSettings, usesHeaders);
  }

  /**
   * Gives the group a queue's defaults in this partition for good, even in an ordinary topic. A
   * config could not do that, because receivers may lack the permission to set it.
   */
  void useAsQueue() {
    if (!stopped && !host.log().usesHeaders() && !host.journal().ledger().isQueue()) {
      host.journal().record(new Change.Redriven(DeadLetterSource.QUEUE, 1));
      host.write();
    }
  }

  private RecordReader newReader() {
    return new RecordReader(
        host.log(),
        partition.rules(),
        group.context().openBatches(),
        group.loop(),
        group.context().reads());
  }

  /** The state machine, brought up to date. */
  SharePartition partition() {
    DeliveryRules rules = currentRules();
    if (!rules.equals(partition.rules())) {
      partition.reconfigure(rules);
      reader.close();
      reader = newReader();
      stopWatchingLog();
    }
    OffsetRange readable = host.log().readable(rules.group().readCommitted());
    // Checked after the offsets were read: a follower's offsets would not be valid here.
    if (!stopped && host.log().isCurrent()) {
      seenEnd = readable.to();
      partition.advanceTo(group.nowMillis(), group.context().clock().wallMillis(), readable);
      host.write();
    }
    return partition;
  }

  RecordReader reader() {
    return reader;
  }

  boolean isStopped() {
    return stopped;
  }

  boolean isHolder(String member) {
    return partition.isHolder(member);
  }

  boolean holdsSuspect(String member) {
    return !stopped && partition.holdsSuspect(member);
  }

  /** Whether unloading would end locks or leave dead letters unwritten. */
  boolean isBusy() {
    return published.getOrDefault(ShareMetric.RECORDS_IN_FLIGHT, 0L) > 0
        || published.getOrDefault(ShareMetric.RECORDS_ARCHIVING, 0L) > 0;
  }

  // ---- fetch

  /** See {@link SharePartition#reserve}. */
  @Nullable Reservation reserve(
      String member, int maxRecords, int rivals, boolean alone, boolean holdsSuspect) {
    catchUp();
    return paused || lookAhead.holdsBack()
        ? null
        : partition.reserve(member, maxRecords, rivals, alone, holdsSuspect);
  }

  /** Whether {@link #reserve} finds nothing until {@link #whenScanned} completes. */
  boolean isScanning() {
    return !paused && lookAhead.holdsBack();
  }

  /** Reads reserved records. The selection is empty if that fails. */
  CompletableFuture<Selection> read(Reservation reserved, ReadLimits limits) {
    if (!reserved.lastAttempt()) {
      return select(reserved.offsets(), limits);
    }
    return host.afterCommit(reserved.offsets())
        .thenCompose(offsets -> select(offsets, limits))
        .exceptionally(TaskFailures.reportingBugs(closed -> Selection.EMPTY));
  }

  private CompletableFuture<Selection> select(List<OffsetRange> offsets, ReadLimits limits) {
    RecordReader used = reader;
    return used.select(offsets, limits)
        .handle(
            TaskFailures.reportingBugs((selection, failure) -> {
              if (failure instanceof ReadMemory.ShortageException shortage
                  && !shortage.isPermanent()) {
                return Selection.EMPTY;
              }
              if (!acceptRead(used, failure)) {
                if (failure == null) {
                  selection.records().release();
                }
                return Selection.EMPTY;
              }
              selection.absent().forEach(partition::skip);
              return selection;
            }));
  }

  /** Whether the result of a read may be used. After a failure, reading pauses for a moment. */
  boolean acceptRead(RecordReader used, @Nullable Throwable failure) {
    if (stopped || used != reader) {
      return false;
    }
    // Retention can delete the records during any read.
    boolean harmless =
        failure instanceof CoordinatorException refused
            && refused.error() == ErrorCode.OFFSET_OUT_OF_RANGE;
    readProblem = failure == null || harmless ? "" : "cannot read the log: " + failure.getMessage();
    if (failure != null && !paused) {
      paused = true;
      group.schedule(
          () -> {
            paused = false;
            touch();
          },
          READ_RETRY_MS);
    }
    return failure == null;
  }

  /** See {@link SharePartition#handOut}. */
  List<Reservation.Run> handOut(Reservation reserved, String member, List<OffsetRange> sent) {
    touch();
    return stopped ? List.of() : partition().handOut(reserved, member, sent);
  }

  /** See {@link SharePartition#onBuffered}. */
  void onBuffered(String member, List<Reservation.Run> acquired) {
    partition.onBuffered(member, acquired);
  }

  /** See {@link SharePartition#acknowledge}. */
  ErrorCode acknowledge(String member, List<Acknowledgement> acknowledgements) {
    acknowledgements.forEach(this::touchIfReturned);
    return partition().acknowledge(member, acknowledgements);
  }

  /** See {@link SharePartition#answer}. Returns the last error. */
  ErrorCode answer(String member, List<Acknowledgement> singleRecords) {
    ErrorCode result = ErrorCode.NONE;
    for (Acknowledgement one : singleRecords) {
      ErrorCode error = partition().answer(member, one.from(), one.type());
      result = error == ErrorCode.NONE ? result : error;
      touchIfReturned(one);
    }
    return result;
  }

  private void touchIfReturned(Acknowledgement one) {
    if (one.type() == Acknowledgement.Type.RETURN) {
      touch(); // no commit follows that would wake the waiting fetches
    }
  }

  /** See {@link SharePartition#onClientGone}. */
  void onClientGone(String member) {
    if (partition.hasBuffered(member)) {
      partition().onClientGone(member);
      touch();
    }
  }

  /** See {@link SharePartition#release}. */
  void release(String member, boolean clean) {
    onClientGone(member);
    if (isHolder(member)) {
      partition().release(member, clean);
      touch();
    }
  }

  // ---- events

  /** Schedules a separate task that reacts to a change. */
  void touch() {
    if (!touched) {
      touched = true;
      group.execute(this::react);
    }
  }

  private void react() {
    touched = false;
    if (stopped || !host.verifyOpen()) {
      return;
    }
    catchUp();
    serve();
    deadLetters.proceed();
    memory.set(group.user(), stopped ? 0 : partition.sizeInBytes());
    partition.setShortOfMemory(!memory.budget().hasRoomFor(group.user(), 0));
    host.write();
    watchLog();
  }

  private void catchUp() {
    partition();
    if (!paused) {
      lookAhead.proceed();
    }
    setAlarm();
  }

  /** Offers the available records to the waiting fetches. */
  void serve() {
    if (lookAhead.holdsBack()) {
      return;
    }
    while (!awaitingScan.isEmpty()) {
      awaitingScan.remove(0).complete(partition);
    }
    if (host.hasWaiters() && partition.hasAvailable()) {
      for (PendingCall waiter : host.waiters()) {
        if (!partition.hasAvailable()) {
          break;
        }
        waiter.wake();
      }
    }
  }

  private void setAlarm() {
    long horizon = 2 * LocalGroup.CHECK_INTERVAL_MS;
    long delay = partition.millisUntilNextEvent(horizon);
    if (delay < horizon && (alarm == null || group.nowMillis() + delay < alarmMillis)) {
      if (alarm != null) {
        alarm.cancel();
      }
      alarmMillis = group.nowMillis() + delay;
      alarm =
          group.schedule(
              () -> {
                alarm = null;
                touch();
              },
              delay);
    }
  }

  /** Watches the log for new records while fetches are waiting. */
  void watchLog() {
    if (host.hasWaiters() && (logWatch == null || logWatch.isDone())) {
      logWatch = new DelayedFetch(1, () -> group.execute(this::react));
      host.log().awaitData(logWatch, partition.rules().group().readCommitted(), seenEnd);
    }
  }

  private void stopWatchingLog() {
    if (logWatch != null) {
      logWatch.complete();
    }
  }

  // ---- describe

  /** Completes when the scan no longer holds back records, so that their states are known. */
  CompletableFuture<SharePartition> whenScanned() {
    CompletableFuture<SharePartition> scanned = host.promise();
    awaitingScan.add(scanned);
    touch();
    return scanned;
  }

  CompletableFuture<Description> describe() {
    host.catchUpWithSwitch();
    long deadline = group.nowMillis() + DESCRIBE_WAIT_MS;
    ReadLimits first = new ReadLimits(1, true, 0, () -> group.nowMillis() < deadline);
    return whenScanned()
        .thenCompose(scanned -> select(scanned.openOffsets(0, OLDEST_CANDIDATES), first))
        .thenApply(RunningPartition::firstTimestamp)
        .thenCombine(
            deadLetters.recount(),
            (oldest, deadLetterLimit) ->
                new Description(
                    partition().status(),
                    host.log().leaderEpoch(),
                    oldest,
                    join(problem(), losses()),
                    partition.deadLetters(),
                    deadLetterLimit,
                    partition.rules().deadLetterTopic(),
                    dropped()));
  }

  /** Releases the records. */
  private static long firstTimestamp(Selection selection) {
    if (selection.present().isEmpty()) {
      return -1;
    }
    try (RecordTimes record = new RecordTimes(selection.records().batches().iterator().next())) {
      return record.next() ? record.timestamp() : -1;
    } finally {
      selection.records().release();
    }
  }

  private String problem() {
    return join(readProblem, deadLetters.problem(), lookAhead.problem(), partition.problem());
  }

  private String losses() {
    long lost = partition.lostToRetention();
    return lost == 0
        ? ""
        : "messages deleted before they were done: "
            + lost
            + "; check the topic's retention.ms and retention.bytes";
  }

  private static String join(String... problems) {
    return Stream.of(problems)
        .filter(problem -> !problem.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /** The periodic check: detects changes that no event reports, and updates the metrics. */
  void check() {
    react();
    if (stopped) {
      return;
    }
    String problem = problem();
    if (!problem.isEmpty() && !hadProblem) {
      LOG.warn(
          "share partition has a problem group={} partition={}-{}: {}",
          host.key().groupId(),
          host.log().topic(),
          host.key().partition(),
          problem);
    }
    hadProblem = !problem.isEmpty();
    reportLostRecords();
    reportDroppedRecords();
    Map<ShareMetric, Long> gauges = new EnumMap<>(partition.gauges());
    gauges.put(ShareMetric.PARTITIONS, 1L);
    gauges.put(ShareMetric.PARTITIONS_WITH_PROBLEMS, hadProblem ? 1L : 0L);
    publish(gauges);
  }

  private void reportLostRecords() {
    long lost = partition.lostToRetention() - reportedLost;
    if (lost > 0) {
      reportedLost += lost;
      LOG.warn(
          "records were deleted before they were settled; check the topic's retention group={} partition={}-{} records={}",
          host.key().groupId(),
          host.log().topic(),
          host.key().partition(),
          lost);
    }
  }

  private long dropped() {
    return host.journal().ledger().dropped();
  }

  private void reportDroppedRecords() {
    if (dropped() > reportedDropped) {
      LOG.warn(
          "failed records were dropped, because the group has no dead-letter topic group={} partition={}-{} records={}",
          host.key().groupId(),
          host.log().topic(),
          host.key().partition(),
          dropped() - reportedDropped);
      reportedDropped = dropped();
    }
  }

  private void publish(Map<ShareMetric, Long> gauges) {
    for (ShareMetric metric : ShareMetric.values()) {
      group
          .context()
          .metrics()
          .add(metric, gauges.getOrDefault(metric, 0L) - published.getOrDefault(metric, 0L));
    }
    published = gauges;
  }

  void stop() {
    stopped = true;
    memory.set(0);
    publish(Map.of());
    lookAhead.stop();
    reader.close();
    stopWatchingLog();
    awaitingScan.forEach(
        scanned -> scanned.completeExceptionally(LocalGroup.refusal(host.closedWith())));
  }
}

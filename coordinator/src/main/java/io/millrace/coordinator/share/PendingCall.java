package io.millrace.coordinator.share;

import io.millrace.common.concurrent.ConfinedTo;
import io.millrace.common.concurrent.EventLoop;
import io.millrace.common.concurrent.TaskFailures;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.CoordinatorRuntime;
import io.millrace.coordinator.share.ShareReply.Fetched;
import io.millrace.coordinator.share.log.ReadLimits;
import io.millrace.coordinator.share.log.Selection;
import io.millrace.coordinator.share.partition.Acknowledgement;
import io.millrace.coordinator.share.partition.Reservation;
import io.millrace.coordinator.share.state.SharePartitionKey;
import io.millrace.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ShareCall} in progress.
 *
 * <pre>
 *   COMMITTING --> COLLECTING <--> WAITING        each of them --> ANSWERED
 * </pre>
 *
 * <p>Records are only reserved while they are collected. Their locks start with the response, so a
 * slow disk consumes neither lock time nor a delivery attempt.
 */
@ConfinedTo("the group's loop")
final class PendingCall {
  /** Responses are built on the heap. A larger record is sent alone. */
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  /** The longest wait for commits and reads. Clients give up on a broker after 30 s. */
  private static final long TIMEOUT_MS = 15_000;

  private static final long MIN_HOLDER_WAIT_MS = 1;

  /**
   * Even a fetch that does not wait for records gets in line for memory, or others would starve it.
   */
  private static final long MIN_MEMORY_WAIT_MS = 200;

  private enum State {
    COMMITTING,
    COLLECTING,
    WAITING,
    AWAITING_SCAN,
    ANSWERED
  }

  /** Records of one partition. */
  private static final class Part {
    final PartitionHost host;
    final RunningPartition from;
    final Reservation reserved;
    Selection selection = Selection.EMPTY;

    Part(PartitionHost host, RunningPartition from, Reservation reserved) {
      this.host = host;
      this.from = from;
      this.reserved = reserved;
    }
  }

  private final LocalGroup group;
  private final ShareSessions.Session session;
  private final ShareCall call;
  private final CompletableFuture<ShareReply> reply;
  private final Map<SharePartitionKey, ErrorCode> acknowledged = new LinkedHashMap<>();
  private final Map<SharePartitionKey, Fetched> fetched = new LinkedHashMap<>();
  private final List<CompletableFuture<?>> commits = new ArrayList<>();
  private final List<PartitionHost> hosts = new ArrayList<>();
  private final List<Part> parts = new ArrayList<>();
  private State state = State.COMMITTING;
  private EventLoop.@Nullable Timer timeout;
  private EventLoop.@Nullable Timer endOfWait;
  private boolean mayWait;

  /** Whether the partitions may have changed since this round of collecting began. */
  private boolean lookAgain;

  /** Whether it may still wait for a scan after its wait time, which it does only once. */
  private boolean mayAwaitScan;

  /** Whether a read was given up because it got no memory. */
  private boolean lacksMemory;

  private int recordsLeft;
  private int bytesLeft;

  PendingCall(
      LocalGroup group,
      ShareSessions.Session session,
      ShareCall call,
      CompletableFuture<ShareReply> reply) {
    this.group = group;
    this.session = session;
    this.call = call;
    this.reply = reply;
    this.recordsLeft = call.wish().maxRecords();
    this.bytesLeft = Math.max(1, Math.min(call.wish().maxBytes(), MAX_RESPONSE_BYTES));
    // The result of an acknowledgement does not wait for the next record.
    this.mayWait = call.wish().maxWaitMs() > 0 && call.acknowledgements().isEmpty();
    this.mayAwaitScan = call.acknowledgements().isEmpty();
  }

  /** Applies the acknowledgements. */
  void acknowledge() {
    call.acknowledgements()
        .forEach((key, verdicts) -> {
          acknowledged.put(key, ErrorCode.REQUEST_TIMED_OUT);
          commits.add(
              CoordinatorRuntime.orElse(acknowledge(key, verdicts), error -> error)
                  .thenAccept(error -> acknowledged.put(key, error)));
        });
  }

  private CompletableFuture<ErrorCode> acknowledge(
      SharePartitionKey key, List<Acknowledgement> verdicts) {
    try {
      PartitionHost host = group.host(key, call.caller().mayRead());
      RunningPartition running = host.running();
      return running == null
          ? CompletableFuture.completedFuture(ErrorCode.INVALID_RECORD_STATE)
          : host.afterCommit(
              call.caller().readsView()
                  ? running.answer(call.memberId(), verdicts)
                  : running.acknowledge(call.memberId(), verdicts));
    } catch (CoordinatorException refused) {
      return CompletableFuture.completedFuture(refused.error());
    }
  }

  /** Fetches as soon as the acknowledgements are committed. */
  void start() {
    if (commits.isEmpty()) {
      fetch();
    } else {
      startTimeout();
      // As a new task, so that the commit has freed all of its locks and keys.
      CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new))
          .thenRun(() -> group.execute(this::fetch))
          .exceptionally(TaskFailures::reportIfBug);
    }
  }

  private void startTimeout() {
    if (timeout == null) {
      timeout = group.schedule(this::answer, TIMEOUT_MS);
    }
  }

  private void fetch() {
    if (state == State.ANSWERED || recordsLeft <= 0 || session.ended) {
      answer();
      return;
    }
    for (SharePartitionKey key : List.copyOf(session.partitions)) {
      try {
        PartitionHost host = group.host(key, call.caller().mayRead());
        host.start();
        hosts.add(host);
      } catch (CoordinatorException refused) {
        fetched.put(key, Fetched.nothing(refused.error()));
      }
    }
    state = State.WAITING;
    wake();
  }

  /** A partition may have records now, or has been closed. */
  void wake() {
    lookAgain = state != State.WAITING;
    if (state == State.WAITING) {
      state = State.COLLECTING;
      collect();
    }
  }

  /** Answers as soon as possible. */
  void stopWaiting() {
    mayWait = false;
    mayAwaitScan = false;
    if (state == State.WAITING || state == State.AWAITING_SCAN) {
      answer();
    }
  }

  private void onEndOfWait() {
    mayWait = false;
    if (state == State.WAITING) {
      awaitScanOrAnswer();
    }
  }

  /** Looks for suspects once in a round, because doing so after each read takes quadratic time. */
  private void collect() {
    collect(0, holdsSuspect());
  }

  private void collect(int firstHost, boolean holdsSuspect) {
    for (int i = firstHost;
        i < hosts.size() && recordsLeft > 0 && bytesLeft > 0 && state == State.COLLECTING;
        i++) {
      CompletableFuture<?> read = collectFrom(hosts.get(i), holdsSuspect);
      if (read != null && !read.isDone()) {
        int next = i + 1;
        startTimeout();
        read.thenRun(() -> group.execute(() -> collect(next, holdsSuspect)))
            .exceptionally(TaskFailures::reportIfBug);
        return;
      }
    }
    if (state != State.COLLECTING) {
      return;
    }
    if (!parts.isEmpty() || !fetched.isEmpty() || lacksMemory) {
      answer();
    } else if (lookAgain && !session.ended) {
      lookAgain = false;
      startTimeout();
      group.execute(this::collect);
    } else if (mayWait) {
      await();
    } else {
      awaitScanOrAnswer();
    }
  }

  /**
   * With a busy producer, one round of the scan follows the other. A fetch that waits only briefly
   * would miss the end of each, and get nothing.
   */
  private void awaitScanOrAnswer() {
    for (PartitionHost host : hosts) {
      RunningPartition running = host.running();
      if (mayAwaitScan && running != null && running.isScanning()) {
        mayAwaitScan = false;
        state = State.AWAITING_SCAN;
        moveToEnd(host);
        startTimeout();
        running
            .whenScanned()
            .whenComplete((scanned, closed) -> afterScan())
            .exceptionally(TaskFailures::reportIfBug);
        return;
      }
    }
    answer();
  }

  private void afterScan() {
    if (state == State.AWAITING_SCAN) {
      state = State.COLLECTING;
      collect();
    }
  }

  /** Rotates the partitions for fairness: this one comes last in the next fetch. */
  private void moveToEnd(PartitionHost host) {
    if (session.partitions.remove(host.key())) {
      session.partitions.add(host.key());
    }
  }

  private boolean holdsSuspect() {
    for (PartitionHost host : hosts) {
      RunningPartition running = host.running();
      if (running != null && running.holdsSuspect(call.memberId())) {
        return true;
      }
    }
    return false;
  }

  /** Returns null if there is nothing to read. */
  private @Nullable CompletableFuture<?> collectFrom(PartitionHost host, boolean holdsSuspect) {
    if (host.isClosed()) {
      fetched.put(host.key(), Fetched.nothing(host.closedWith()));
      return null;
    }
    RunningPartition running = host.running();
    if (running == null) {
      return null;
    }
    if (call.caller().expectsQueue()) {
      running.useAsQueue();
    }
    boolean alone = parts.isEmpty();
    Reservation reserved =
        running.reserve(call.memberId(), recordsLeft, host.rivalsOf(this), alone, holdsSuspect);
    if (reserved == null) {
      return null;
    }
    Part part = new Part(host, running, reserved);
    parts.add(part);
    long began = group.nowMillis();
    ReadLimits limits =
        new ReadLimits(bytesLeft, alone, call.wish().copies(), () -> mayAwaitMemory(alone, began));
    return running.read(reserved, limits).thenAccept(selection -> onRead(part, selection));
  }

  /** A call that already has records does not wait, because others may wait for their memory. */
  private boolean mayAwaitMemory(boolean alone, long sinceMillis) {
    long waitMs = Math.max(MIN_MEMORY_WAIT_MS, mayWait ? call.wish().maxWaitMs() : 0);
    lacksMemory |= !alone || state == State.ANSWERED || group.nowMillis() - sinceMillis >= waitMs;
    return !lacksMemory;
  }

  private void onRead(Part part, Selection selection) {
    if (state == State.ANSWERED) {
      selection.records().release();
      return;
    }
    if (selection.present().isEmpty()) {
      parts.remove(part);
      part.from.handOut(part.reserved, call.memberId(), List.of());
      lookAgain = true;
      return;
    }
    part.selection = selection;
    recordsLeft = part.reserved.suspect() ? 0 : recordsLeft - selection.count();
    bytesLeft -= selection.records().sizeInBytes();
  }

  private void await() {
    state = State.WAITING;
    if (endOfWait != null) {
      return;
    }
    long waitMs = call.wish().maxWaitMs();
    hosts.forEach(host -> host.addWaiter(this));
    if (hosts.stream().anyMatch(host -> host.isHolder(call.memberId()))) {
      // Kafka's clients fetch ahead, and cannot acknowledge until that fetch is answered.
      long heldMs = group.nowMillis() - session.lastAcquiredMillis;
      waitMs = Math.min(waitMs, Math.max(MIN_HOLDER_WAIT_MS, heldMs / 2));
      mayAwaitScan = false;
    }
    endOfWait = group.schedule(this::onEndOfWait, waitMs);
  }

  private void answer() {
    if (state == State.ANSWERED) {
      return;
    }
    state = State.ANSWERED;
    if (timeout != null) {
      timeout.cancel();
    }
    if (endOfWait != null) {
      endOfWait.cancel();
      hosts.forEach(host -> host.removeWaiter(this));
    }
    parts.forEach(this::handOut);
    if (!parts.isEmpty()) {
      moveToEnd(parts.get(0).host);
    }
    reply.complete(
        new ShareReply(
            ErrorCode.NONE,
            group.settings().lockDurationMs(),
            new LinkedHashMap<>(acknowledged),
            fetched));
  }

  private void handOut(Part part) {
    boolean deliverable =
        !session.ended
            && call.caller().connected().getAsBoolean()
            && part.host.log().isLed()
            && call.caller().mayRead().test(part.host.log().topic());
    List<Reservation.Run> acquired =
        part.from.handOut(
            part.reserved, call.memberId(), deliverable ? part.selection.present() : List.of());
    if (!acquired.isEmpty()) {
      if (call.caller().readsView()) {
        part.from.onBuffered(call.memberId(), acquired);
      }
      session.lastAcquiredMillis = group.nowMillis();
      fetched.put(part.host.key(), new Fetched(ErrorCode.NONE, part.selection.records(), acquired));
    } else {
      part.selection.records().release();
    }
  }
}

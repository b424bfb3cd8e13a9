package io.millrace.client.queue;

import io.millrace.client.BrokerInfo;
import io.millrace.client.OutageException;
import io.millrace.client.Outcome;
import io.millrace.client.QueueConfig;
import io.millrace.client.TopicPartition;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.cluster.ClusterView;
import io.millrace.client.cluster.MissingTopics;
import io.millrace.client.queue.WaitingMessages.Message;
import io.millrace.common.concurrent.ConfinedTo;
import io.millrace.common.concurrent.TaskFailures;
import io.millrace.protocol.record.Record;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes messages from the sessions to the handlers, and their outcomes back. Fetches only while
 * fewer than {@code concurrency + prefetch} messages are waiting or being handled. Never starts a
 * handler for a message whose lock is known to be lost. A handler that throws {@link
 * OutageException} gets its message again after a pause.
 *
 * <p>A handler's thread takes its next message itself, because waking the loop and being woken
 * again would cost more than a quick handler.
 */
@ConfinedTo("the client's loop, except where a method says otherwise")
final class Receiver implements ShareSession.Listener {

  /** The phases, in their order. */
  private enum Phase {
    RECEIVING,
    /** Waits for the running handlers, without a time limit. */
    FINISHING,
    /** Waits until the brokers have confirmed the outcomes. */
    ACKNOWLEDGING,
    /** Closes the sessions and leaves the group. */
    LEAVING
  }

  private record Handled(Delivery delivery, Verdict verdict, long tookNanos) {}

  private static final Logger LOG = LoggerFactory.getLogger(Receiver.class);
  private static final long OUTAGE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** While messages keep a handler busy, its outcomes gather this long for one acknowledgement. */
  private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final QueueConfig config;
  private final ClusterClient cluster;
  private final String memberId;
  private final Executor handlerThreads;
  private final BiFunction<Delivery, Record, Verdict> handler;
  private final ShareMembership membership;
  private final Map<Integer, ShareSession> sessions = new ConcurrentHashMap<>();
  private final Map<Integer, Set<Partition>> byLeader = new HashMap<>();
  private final WaitingMessages waiting = new WaitingMessages();
  private final Queue<Handled> handled = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean gathering = new AtomicBoolean();
  private final Prefetch prefetch;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private Set<Partition> assigned = Set.of();
  private Phase phase = Phase.RECEIVING;
  private volatile boolean stopping;
  private boolean watchesSpare;
  private int running;
  private @Nullable Throwable failure;

  Receiver(
      QueueConfig config,
      ClusterClient cluster,
      String memberId,
      Executor handlerThreads,
      BiFunction<Delivery, Record, Verdict> handler) {
    this.config = config;
    this.cluster = cluster;
    this.memberId = memberId;
    this.handlerThreads = handlerThreads;
    this.handler = handler;
    this.prefetch = new Prefetch(config.concurrency());
    this.membership = new ShareMembership(config, cluster, memberId, this::assign, this::fail);
  }

  /** Completes when the connections are closed. Any thread. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  void start() {
    MissingTopics missing = new MissingTopics();
    cluster.addListener(view -> missing.check(view, Set.of(config.topic()), Set.of()));
    cluster.addListener(view -> findLeaders());
    cluster.track(config.topic());
    membership.heartbeat();
  }

  /** Any thread. If a handler calls it, that handler gets no further message. */
  void stop() {
    stopping = true;
    cluster.runOnLoop(this::finish);
  }

  private void finish() {
    stopping = true;
    if (phase == Phase.RECEIVING) {
      phase = Phase.FINISHING;
      advance();
    }
  }

  @Override
  public void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
    finish();
  }

  @Override
  public void delivered(List<Delivery> deliveries) {
    waiting.addAll(deliveries);
    watchSpare();
  }

  @Override
  public void advance() {
    if (phase == Phase.LEAVING) {
      return;
    }
    sessions.values().forEach(ShareSession::flush);
    if (!stopping) {
      startHandlers();
      fetch();
    }
    if (phase == Phase.FINISHING && running == 0) {
      phase = Phase.ACKNOWLEDGING;
      cluster.loop().schedule(this::end, config.client().requestTimeout().toNanos());
    }
    if (phase == Phase.ACKNOWLEDGING && unconfirmed() == 0) {
      leave();
    }
  }

  private void assign(Set<Partition> partitions) {
    assigned = partitions;
    findLeaders();
  }

  private void findLeaders() {
    ClusterView view = cluster.view();
    byLeader.clear();
    boolean foundAll = true;
    for (Partition partition : assigned) {
      BrokerInfo leader = view.leaderOf(new TopicPartition(config.topic(), partition.index()));
      if (leader != null && view.topicId(config.topic()).equals(partition.topicId())) {
        byLeader.computeIfAbsent(leader.id(), id -> new HashSet<>()).add(partition);
      } else {
        foundAll = false;
      }
    }
    if (!foundAll) {
      cluster.refresh();
    }
    advance();
  }

  /** Any leader may have the next message, so each is asked for a part. */
  private void fetch() {
    boolean isAutomatic = config.prefetch() == QueueConfig.AUTOMATIC_PREFETCH;
    int ahead = isAutomatic ? spareMessages() : config.prefetch();
    int capacity = config.concurrency() + ahead;
    int free = capacity - running - waiting.size();
    // Waiting until half of the prefetched messages are gone avoids a request for each message.
    if (free > ahead / 2 && !waiting.isFull() && !byLeader.isEmpty()) {
      int bytes = WaitingMessages.MAX_BYTES / byLeader.size();
      int part = Math.min(free, (capacity + byLeader.size() - 1) / byLeader.size());
      byLeader.forEach((broker, partitions) ->
          session(broker).fetch(partitions, part, bytes, isAutomatic && ahead > 0));
    }
  }

  /** None unless they can go back for free, which Kafka's brokers do not offer. */
  private int spareMessages() {
    for (int broker : byLeader.keySet()) {
      if (!session(broker).takesUntried()) {
        return 0;
      }
    }
    return prefetch.messages();
  }

  /** Gives all spare messages back unless the present ones have all been taken after a while. */
  private void watchSpare() {
    Delivery last = watchesSpare ? null : waiting.lastSpare();
    if (last == null) {
      return;
    }
    watchesSpare = true;
    Runnable check =
        () -> {
          watchesSpare = false;
          if (phase == Phase.LEAVING) {
            return;
          }
          if (waiting.contains(last)) {
            prefetch.startOver();
            waiting.removeSpare().forEach(spare -> session(spare.broker()).giveBack(spare));
            advance();
          }
          watchSpare();
        };
    cluster.loop().schedule(check, Prefetch.MAX_WAIT_NANOS);
  }

  private void startHandlers() {
    while (running < config.concurrency() && !stopping) {
      Message message;
      try {
        message = waiting.takeFirst(delivery -> session(delivery.broker()).checkLock(delivery));
      } catch (RuntimeException | Error unreadable) {
        fail(unreadable);
        return;
      }
      if (message == null) {
        return;
      }
      running++;
      handleFrom(message);
    }
  }

  private void handleFrom(Message first) {
    CompletableFuture.supplyAsync(() -> handleWhileWaiting(first), handlerThreads)
        .handleAsync(
            (inOutage, thrown) -> {
              collect();
              if (inOutage != null) {
                cluster.loop().schedule(() -> handleAgain(inOutage), OUTAGE_PAUSE_NANOS);
              } else {
                running--;
                if (thrown != null) {
                  fail(thrown);
                }
              }
              advance();
              return null; // an exception of the application's handler is not our bug
            },
            cluster::runOnLoop)
        .exceptionally(TaskFailures::reportIfBug);
  }

  /**
   * On a handler's thread. Leaves a message with a doubtful lock to the loop.
   *
   * @return the message that has met an outage, if one has
   */
  private @Nullable Message handleWhileWaiting(Message first) {
    for (Message message = first; message != null; message = next()) {
      Delivery delivery = message.delivery();
      Thread.interrupted(); // an interrupt of the previous message must not fail this one
      long start = now();
      try {
        Verdict verdict = handler.apply(delivery, message.content());
        handled.add(new Handled(delivery, verdict, now() - start));
      } catch (OutageException outage) {
        return message;
      } catch (RuntimeException | Error thrown) {
        handled.add(new Handled(delivery, Verdict.of(Outcome.RELEASE), now() - start));
        throw thrown;
      }
    }
    return null;
  }

  /** On a handler's thread, whose last outcome must not wait for the end of the next message. */
  private @Nullable Message next() {
    Message next = waiting.takeIf(one -> !stopping && session(one.broker()).holdsLock(one));
    if (next != null && !gathering.getAndSet(true)) {
      cluster.runOnLoop(() -> cluster.loop().schedule(this::endGathering, GATHER_NANOS));
    }
    return next;
  }

  private void endGathering() {
    gathering.set(false);
    collect();
    advance();
  }

  /** Passes the handlers' outcomes to their sessions. */
  private void collect() {
    for (Handled one = handled.poll(); one != null; one = handled.poll()) {
      prefetch.handled(one.tookNanos());
      session(one.delivery().broker()).acknowledge(one.delivery(), one.verdict());
    }
  }

  /** The message stays locked during an outage, because each release would use up a delivery. */
  private void handleAgain(Message message) {
    Delivery delivery = message.delivery();
    if (!stopping && session(delivery.broker()).checkLock(delivery)) {
      handleFrom(message);
    } else {
      running--; // the end of the session gives the message back, and counts no delivery
      advance();
    }
  }

  private long now() {
    return cluster.clock().monotonicNanos();
  }

  private ShareSession session(int broker) {
    return sessions.computeIfAbsent(
        broker, id -> new ShareSession(config, cluster, memberId, id, this));
  }

  private int unconfirmed() {
    return sessions.values().stream().mapToInt(ShareSession::unconfirmed).sum();
  }

  private void leave() {
    phase = Phase.LEAVING;
    CompletableFuture.allOf(
            sessions.values().stream()
                .map(ShareSession::close)
                .toArray(CompletableFuture<?>[]::new))
        .exceptionally(unreachable -> null)
        .thenCompose(closed -> membership.leave())
        .whenComplete((left, unreachable) -> end())
        .exceptionally(TaskFailures::reportIfBug);
  }

  private void end() {
    if (cluster.isClosed()) {
      return;
    }
    if (unconfirmed() > 0) {
      LOG.warn(
          "stopped before acknowledgements were confirmed, messages may come again count={}",
          unconfirmed());
    }
    phase = Phase.LEAVING;
    cluster.close();
    if (failure == null) {
      ended.complete(null);
    } else {
      ended.completeExceptionally(failure);
    }
  }
}

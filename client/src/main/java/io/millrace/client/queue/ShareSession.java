package io.millrace.client.queue;

import io.millrace.client.MillraceException;
import io.millrace.client.QueueConfig;
import io.millrace.client.TopicPartition;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.consumer.Outages;
import io.millrace.client.network.Failures;
import io.millrace.client.network.LinkUse;
import io.millrace.common.concurrent.ConfinedTo;
import io.millrace.common.concurrent.TaskFailures;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchRequest.FetchPartition;
import io.millrace.protocol.message.ShareFetchRequest.FetchTopic;
import io.millrace.protocol.message.ShareFetchRequest.ForgottenTopic;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.record.CorruptRecordsException;
import io.millrace.protocol.record.MemoryRecords;
import io.millrace.protocol.record.Record;
import io.millrace.protocol.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The share session with one broker: fetches messages, renews their locks and acknowledges them.
 *
 * <p>At most one fetch and one acknowledgement are in flight. They share a connection, so they
 * arrive in the order of their epochs. Millrace ends a waiting fetch when an acknowledgement
 * arrives behind it. When a request fails as a whole, the session is opened again. Millrace keeps
 * the locks meanwhile, so the outcomes of running handlers still count.
 */
@ConfinedTo("the client's loop, except for holdsLock")
final class ShareSession {

  /** What a session reports. */
  interface Listener {
    void delivered(List<Delivery> deliveries);

    /** The session may be able to send another request. */
    void advance();

    void fail(Throwable failure);
  }

  private static final Logger LOG = LoggerFactory.getLogger(ShareSession.class);
  private static final int OPEN_EPOCH = 0;
  private static final int CLOSE_EPOCH = -1;
  private static final byte RECORD_LIMIT_MODE = 1;
  private static final int MAX_WAIT_MS = 500;

  /**
   * The maximum fetch wait while a partition is backing off. It is short because Kafka cannot end a
   * wait early when that partition is ready again.
   */
  private static final int SHORT_WAIT_MS = 50;

  /** A lock survives a renewal that is late or fails. */
  private static final int RENEWALS_PER_LOCK = 3;

  /** How long outcomes wait for a broker that cannot be reached. They delay a stop. */
  private static final long REOPEN_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final QueueConfig config;
  private final ClusterClient cluster;
  private final String memberId;
  private final int broker;
  private final Listener listener;
  private final Locks locks = new Locks();

  /** Partitions that are skipped briefly after an error, so that the others can continue. */
  private final Set<Partition> resting = new HashSet<>();

  private Set<Partition> inSession = Set.of();
  private Acknowledgements unsent = new Acknowledgements();
  private @Nullable Acknowledgements inFlight;
  private int epoch = OPEN_EPOCH;

  /** Counts the lost sessions, whose late responses are ignored. */
  private int generation;

  /** Whether requests have failed since {@link #brokenNanos}, and none has succeeded. */
  private boolean broken;

  /** Whether {@link #unsent} may have outcomes for messages whose locks the broker has ended. */
  private boolean outcomesInDoubt;

  private long brokenNanos;
  private int failures;
  private long lockNanos;
  private boolean fetching;

  /** Whether an acknowledgement was sent after the current fetch, which ends the long poll. */
  private boolean waitEnded;

  /** Whether a message can go back to this broker without using an attempt. */
  private boolean takesUntried;

  private boolean paused;
  private boolean renewalScheduled;
  private boolean renewalDue;

  ShareSession(
      QueueConfig config, ClusterClient cluster, String memberId, int broker, Listener listener) {
    this.config = config;
    this.cluster = cluster;
    this.memberId = memberId;
    this.broker = broker;
    this.listener = listener;
  }

  /**
   * Asks for messages. If a fetch is in flight and lacks some partitions, ends its wait instead.
   *
   * @param areSpare see {@link Delivery#isSpare}
   */
  void fetch(Set<Partition> assigned, int maxRecords, int maxBytes, boolean areSpare) {
    if (outcomesInDoubt) {
      // A fetch could get those messages again, and the old outcomes would end the new deliveries.
      flush();
      if (!unsent.isEmpty()) {
        return;
      }
      outcomesInDoubt = broken;
    }
    if (paused || (fetching && waitEnded) || resting.containsAll(assigned)) {
      return;
    }
    Set<Partition> wanted = resting.isEmpty() ? assigned : without(assigned, resting);
    if (fetching) {
      if (inFlight == null && !inSession.containsAll(wanted)) {
        sendAcknowledgements(new Acknowledgements(), false);
      }
      return;
    }
    int maxWaitMs = resting.isEmpty() ? MAX_WAIT_MS : SHORT_WAIT_MS;
    sendFetch(wanted, maxRecords, maxBytes, maxWaitMs, areSpare);
  }

  private void sendFetch(
      Set<Partition> wanted, int maxRecords, int maxBytes, int maxWaitMs, boolean areSpare) {
    ShareFetchRequest request =
        ShareFetchRequest.builder()
            .groupId(config.groupId())
            .memberId(memberId)
            .shareSessionEpoch(nextEpoch())
            .maxWaitMs(maxWaitMs)
            .minBytes(1)
            .maxBytes(maxBytes)
            .maxRecords(maxRecords)
            .batchSize(maxRecords)
            .shareAcquireMode(RECORD_LIMIT_MODE)
            .clientRack(config.clientRack())
            .topics(
                Partition.byTopic(
                    wanted, each -> new FetchPartition(each.index(), List.of()), FetchTopic::new))
            .forgottenTopicsData(
                Partition.byTopic(
                    without(inSession, wanted), Partition::index, ForgottenTopic::new))
            .build();
    inSession = wanted;
    fetching = true;
    waitEnded = false;
    exchange(request, response -> fetched((ShareFetchResponse) response, areSpare));
  }

  /** False until the broker has answered. */
  boolean takesUntried() {
    return takesUntried;
  }

  /** Any thread. */
  boolean holdsLock(Delivery delivery) {
    return locks.isValid(delivery, now());
  }

  /** Whether the message is still locked for this receiver. If not, the session forgets it. */
  boolean checkLock(Delivery delivery) {
    if (holdsLock(delivery)) {
      return true;
    }
    if (locks.isInDoubt(delivery)) {
      giveBack(delivery); // or it would wait until its lock expires
    }
    locks.remove(delivery);
    return false;
  }

  /** Returns a message that no handler has seen, with the next {@link #flush}. */
  void giveBack(Delivery delivery) {
    outcomesInDoubt |= locks.isInDoubt(delivery);
    if (locks.remove(delivery)) {
      unsent.addUntried(delivery.partition(), delivery.offset());
    }
  }

  /** Notes the outcome for the next {@link #flush}. */
  void acknowledge(Delivery delivery, Verdict verdict) {
    if (locks.remove(delivery)) {
      unsent.add(delivery.partition(), delivery.offset(), verdict);
    }
  }

  /** Sends renewals or outcomes. They are never mixed, because a group can forbid renewals. */
  void flush() {
    if (broken && (!mayHaveLocks() || now() - brokenNanos > REOPEN_NANOS)) {
      forgetMessages();
    }
    if (inFlight != null || paused) {
      return;
    }
    if (broken) {
      // Only a fetch can open a session, and none is due while all handlers are busy.
      if (!fetching && (locks.size() > 0 || !unsent.isEmpty())) {
        sendFetch(Set.of(), 0, WaitingMessages.MAX_BYTES, 0, /* areSpare= */ false);
      }
      return;
    }
    if (renewalDue) {
      renewalDue = false;
      Acknowledgements renewals = locks.renewals(now(), config.maxRenewal());
      if (!renewals.isEmpty()) {
        sendAcknowledgements(renewals, true);
        return;
      }
    }
    if (!unsent.isEmpty()) {
      Acknowledgements outcomes = unsent;
      unsent = new Acknowledgements();
      sendAcknowledgements(outcomes, false);
    }
  }

  /** The acknowledgements that the broker has not confirmed. */
  int unconfirmed() {
    return unsent.size() + (inFlight == null ? 0 : inFlight.size());
  }

  /** Closes the session, which returns the remaining messages to the queue. */
  CompletableFuture<?> close() {
    generation++;
    return epoch == OPEN_EPOCH
        ? CompletableFuture.completedFuture(null)
        : send(
            new ShareAcknowledgeRequest(config.groupId(), memberId, CLOSE_EPOCH, false, List.of()));
  }

  private void fetched(ShareFetchResponse response, boolean areSpare) {
    requireSuccess(response.errorCode(), response.errorMessage());
    fetching = false;
    broken = false;
    takesUntried = response.takesUntried();
    noteLockDuration(response.acquisitionLockTimeoutMs());
    for (var topic : response.responses()) {
      for (var data : topic.partitions()) {
        Partition partition = new Partition(topic.topicId(), data.partitionIndex());
        if (data.errorCode() == ErrorCode.NONE.code()) {
          unpack(partition, data, areSpare);
        } else {
          partitionFailed(partition, failure(data.errorCode(), data.errorMessage()));
        }
      }
    }
    if (resting.isEmpty()) {
      failures = 0;
    }
    scheduleRenewal();
  }

  /** A response can have records that were not acquired, and acquired offsets without a record. */
  private void unpack(
      Partition partition, ShareFetchResponse.PartitionData data, boolean areSpare) {
    Map<Long, Short> counts = new HashMap<>();
    for (var range : data.acquiredRecords()) {
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        counts.put(offset, range.deliveryCount());
      }
    }
    MemoryRecords records =
        data.records() instanceof MemoryRecords some ? some : MemoryRecords.EMPTY;
    List<Delivery> deliveries = new ArrayList<>();
    byte forTheRest = Acknowledgements.GAP;
    try {
      for (RecordBatch view : records.batches()) {
        // With a view, one slow message would keep the whole response in memory.
        RecordBatch batch = new RecordBatch(MemoryRecords.copyOf(view.bytes()).nioBuffer(), 0);
        if (!batch.isCrcValid()) {
          throw new CorruptRecordsException("wrong checksum at offset " + batch.baseOffset());
        }
        for (Record record : batch.isControl() ? List.<Record>of() : batch.records()) {
          Short count = counts.remove(record.offset());
          if (count != null) {
            Delivery delivery =
                new Delivery(broker, partition, batch, record.offset(), count, areSpare);
            locks.add(delivery, now(), lockNanos);
            deliveries.add(delivery);
          }
        }
      }
    } catch (CorruptRecordsException corrupt) {
      LOG.warn(
          "releasing unreadable messages topic={} partition={} reason={}",
          config.topic(),
          partition.index(),
          corrupt.getMessage());
      forTheRest = Acknowledgements.RELEASE;
    }
    listener.delivered(deliveries);
    for (long offset : counts.keySet()) {
      unsent.add(partition, offset, forTheRest);
    }
  }

  private void partitionFailed(Partition partition, MillraceException failure) {
    if (hasMoved(failure.error())) {
      locks.removeAll(partition);
      cluster.refresh();
    } else if (!Outages.mayPass(failure)) {
      listener.fail(failure);
    }
    if (resting.add(partition)) {
      after(cluster.backoffNanos(++failures), () -> resting.remove(partition));
    }
  }

  private void sendAcknowledgements(Acknowledgements sent, boolean renews) {
    inFlight = sent;
    waitEnded = true;
    long sentNanos = now();
    exchange(
        new ShareAcknowledgeRequest(
            config.groupId(), memberId, nextEpoch(), renews, sent.toTopics()),
        response -> acknowledged((ShareAcknowledgeResponse) response, sent, renews, sentNanos));
  }

  private void acknowledged(
      ShareAcknowledgeResponse response, Acknowledgements sent, boolean renews, long sentNanos) {
    requireSuccess(response.errorCode(), response.errorMessage());
    inFlight = null;
    noteLockDuration(response.acquisitionLockTimeoutMs());
    for (var topic : response.responses()) {
      for (var data : topic.partitions()) {
        Partition partition = new Partition(topic.topicId(), data.partitionIndex());
        ErrorCode error = ErrorCode.forCode(data.errorCode());
        if (error == ErrorCode.NONE) {
          if (renews) {
            locks.renewed(partition, sent.offsetsOf(partition), sentNanos + lockNanos);
          }
        } else if (!renews && error.isRetriable() && !hasMoved(error)) {
          unsent.addUncommitted(sent, partition);
          pause();
        } else {
          LOG.warn(
              "{} failed, messages may come again topic={} partition={} error={}",
              renews ? "renewal" : "acknowledgement",
              config.topic(),
              partition.index(),
              error);
          if (hasMoved(error)) {
            partitionFailed(partition, failure(data.errorCode(), data.errorMessage()));
          }
        }
      }
    }
  }

  private void noteLockDuration(int millis) {
    if (millis > 0) {
      lockNanos = TimeUnit.MILLISECONDS.toNanos(millis);
    }
  }

  private void scheduleRenewal() {
    if (!renewalScheduled && locks.size() > 0) {
      renewalScheduled = true;
      after(
          lockNanos / RENEWALS_PER_LOCK,
          () -> {
            renewalScheduled = false;
            renewalDue = true;
            scheduleRenewal();
          });
    }
  }

  /** Handles the response in a separate task, even if the request fails at once. */
  private void exchange(RequestMessage request, Consumer<ResponseMessage> handler) {
    int sentIn = generation;
    send(request)
        .whenCompleteAsync(
            (response, failure) -> {
              if (sentIn != generation) {
                return;
              }
              try {
                if (failure == null) {
                  handler.accept(response);
                } else {
                  lost(Failures.of(failure));
                }
              } catch (MillraceException refused) {
                lost(refused);
              } catch (RuntimeException | Error unexpected) {
                listener.fail(unexpected);
              }
              listener.advance();
            },
            cluster.loop())
        .exceptionally(TaskFailures::reportIfBug);
  }

  private CompletableFuture<ResponseMessage> send(RequestMessage request) {
    return cluster.send(
        broker,
        LinkUse.FETCHES,
        request,
        config.client().requestTimeout().plusMillis(MAX_WAIT_MS).toNanos());
  }

  private void lost(MillraceException failure) {
    LOG.debug("share session failed broker={} reason={}", broker, failure.getMessage());
    if (!broken) {
      broken = true;
      brokenNanos = now();
    }
    generation++;
    epoch = OPEN_EPOCH;
    inSession = Set.of();
    takesUntried = false; // the broker may return with another release
    locks.doubt();
    outcomesInDoubt = true;
    renewalDue = true;
    if (inFlight != null) {
      unsent.addOutcomes(inFlight);
    }
    inFlight = null;
    fetching = false;
    pause();
    cluster.refresh();
    if (!Outages.mayPass(failure)) {
      forgetMessages();
      listener.fail(failure);
    }
  }

  /** Locks end when their partition gets another leader. */
  private boolean mayHaveLocks() {
    return Stream.concat(locks.partitions(), unsent.partitions())
        .map(each -> cluster.view().leaderOf(new TopicPartition(config.topic(), each.index())))
        .anyMatch(leader -> leader == null || leader.id() == broker);
  }

  private void forgetMessages() {
    if (locks.size() > 0 || !unsent.isEmpty()) {
      LOG.warn("share session lost, its messages may come again broker={}", broker);
      locks.clear();
      unsent = new Acknowledgements();
    }
  }

  private void pause() {
    if (!paused) {
      paused = true;
      after(cluster.backoffNanos(++failures), () -> paused = false);
    }
  }

  private void after(long nanos, Runnable change) {
    cluster
        .loop()
        .schedule(
            () -> {
              change.run();
              listener.advance();
            },
            nanos);
  }

  private int nextEpoch() {
    int current = epoch;
    epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    return current;
  }

  private long now() {
    return cluster.clock().monotonicNanos();
  }

  private void requireSuccess(short code, @Nullable String message) {
    if (code != ErrorCode.NONE.code()) {
      throw failure(code, message);
    }
  }

  private MillraceException failure(short code, @Nullable String message) {
    ErrorCode error = ErrorCode.forCode(code);
    return new MillraceException(
        error,
        "cannot receive from topic '"
            + config.topic()
            + "': "
            + Objects.requireNonNullElse(message, error.message()));
  }

  private static boolean hasMoved(ErrorCode error) {
    return switch (error) {
      case NOT_LEADER_OR_FOLLOWER,
          FENCED_LEADER_EPOCH,
          FENCED_STATE_EPOCH,
          KAFKA_STORAGE_ERROR,
          UNKNOWN_TOPIC_ID,
          UNKNOWN_TOPIC_OR_PARTITION ->
          true;
      default -> false;
    };
  }

  private static Set<Partition> without(Set<Partition> all, Set<Partition> some) {
    Set<Partition> rest = new HashSet<>(all);
    rest.removeAll(some);
    return rest;
  }
}

package io.millrace.server.handler.record;

import io.millrace.log.AppendTime;
import io.millrace.log.EpochEnd;
import io.millrace.log.PartitionLog;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.FetchResponse.AbortedTransaction;
import io.millrace.protocol.message.FetchResponse.EpochEndOffset;
import io.millrace.protocol.message.FetchResponse.FetchableTopicResponse;
import io.millrace.protocol.message.FetchResponse.LeaderIdAndEpoch;
import io.millrace.protocol.message.FetchResponse.NodeEndpoint;
import io.millrace.protocol.message.FetchResponse.PartitionData;
import io.millrace.replication.ReadIsolation;
import io.millrace.replication.ReadResult;
import io.millrace.server.network.RequestContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the response in the version of the request. Used once, on the connection's event loop. */
final class FetchAnswer {
  private static final short FIRST_WITH_LEADERS = 12;
  private static final short FIRST_WITH_ENDPOINTS = 16;
  private static final short FIRST_WITH_SESSIONS = 7;

  private record TopicKey(String name, Uuid id) {}

  private final RequestContext context;
  private final PartitionLookup partitions;
  private final @Nullable FetchSession session;
  private final ReadIsolation isolation;
  private final LeaderHints hints;

  FetchAnswer(
      RequestContext context,
      PartitionLookup partitions,
      @Nullable FetchSession session,
      ReadIsolation isolation) {
    this.context = context;
    this.partitions = partitions;
    this.session = session;
    this.isolation = isolation;
    this.hints =
        new LeaderHints(
            partitions.image(), context.listener(), context.version() >= FIRST_WITH_LEADERS);
  }

  /** Whether to tell a follower that this broker has capacity to spare for moves. */
  private static boolean hasHeadroom(List<FetchAttempt.Outcome> outcomes) {
    for (FetchAttempt.Outcome outcome : outcomes) {
      if (outcome.partition() != null && outcome.hasRecords()) {
        return outcome.partition().isBrokerIdle();
      }
    }
    return false;
  }

  /** Takes ownership of the outcomes' records. */
  FetchResponse build(
      List<FetchAttempt.Outcome> outcomes, boolean isForFollower, boolean acceptsRelay) {
    Map<TopicKey, List<PartitionData>> byTopic = new LinkedHashMap<>();
    for (FetchAttempt.Outcome outcome : outcomes) {
      if (mustTell(outcome)) {
        FetchWish wish = outcome.wish();
        byTopic
            .computeIfAbsent(new TopicKey(wish.topic(), wish.topicId()), key -> new ArrayList<>())
            .add(partition(outcome));
      } else {
        outcome.result().records().release();
      }
    }
    List<FetchableTopicResponse> topics = new ArrayList<>(byTopic.size());
    byTopic.forEach(
        (key, data) -> topics.add(new FetchableTopicResponse(key.name(), key.id(), data)));
    return FetchResponse.builder()
        .sessionId(
            session == null || context.version() < FIRST_WITH_SESSIONS
                ? FetchSession.NO_SESSION
                : session.id())
        .responses(topics)
        .leaderIdle(isForFollower && hasHeadroom(outcomes))
        .hasBacklog(acceptsRelay && outcomes.stream().anyMatch(FetchAttempt.Outcome::hasBacklog))
        .nodeEndpoints(
            context.version() < FIRST_WITH_ENDPOINTS
                ? List.of()
                : hints.endpoints(NodeEndpoint::new))
        .build();
  }

  private boolean mustTell(FetchAttempt.Outcome outcome) {
    if (session != null) {
      return session.tell(outcome);
    }
    return outcome.hasRecords()
        || outcome.isNotable()
        || !outcome.wish().knowsOffsetsOf(outcome.result());
  }

  private static List<AbortedTransaction> aborted(ReadResult result) {
    return result.aborted().isEmpty()
        ? List.of()
        : result.aborted().stream()
            .map(
                transaction ->
                    new AbortedTransaction(transaction.producerId(), transaction.firstOffset()))
            .toList();
  }

  private PartitionData partition(FetchAttempt.Outcome outcome) {
    ReadResult result = outcome.result();
    FetchWish wish = outcome.wish();
    PartitionData.Builder data =
        PartitionData.builder()
            .partitionIndex(wish.partition())
            .errorCode(result.error().code())
            .highWatermark(result.highWatermark())
            .lastStableOffset(result.lastStableOffset())
            .logStartOffset(result.logStartOffset())
            .abortedTransactions(isolation == ReadIsolation.COMMITTED ? aborted(result) : null)
            .preferredReadReplica(outcome.nearest())
            .records(result.records());
    if (isolation == ReadIsolation.LOG_END && outcome.partition() != null) {
      PartitionLog log = outcome.partition().log();
      data.producerHorizon(log.producerHorizon());
      data.removedTombstonesEnd(outcome.partition().removedTombstonesEnd());
      List<AppendTime> times = log.appendTimesFrom(wish.fetchOffset());
      if (outcome.hasRecords() && !times.isEmpty()) {
        data.idleProducers(
            times.stream()
                .map(time -> new FetchResponse.IdleProducers(time.endOffset(), time.wallMillis()))
                .toList());
      }
    }
    EpochEnd diverging = result.diverging();
    if (diverging != null && context.version() >= FIRST_WITH_LEADERS) {
      data.divergingEpoch(new EpochEndOffset(diverging.epoch(), diverging.endOffset()));
    }
    LeaderHints.Hint hint =
        hints.hint(
            result.error(), partitions.topic(wish.topic(), wish.topicId()), wish.partition());
    if (hint != null) {
      data.currentLeader(new LeaderIdAndEpoch(hint.leaderId(), hint.leaderEpoch()));
    }
    return data.build();
  }
}

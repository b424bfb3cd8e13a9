package io.millrace.client.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.OutageException;
import io.millrace.client.Outcome;
import io.millrace.client.Queue;
import io.millrace.client.QueueConfig;
import io.millrace.client.simulated.ScriptedLinks;
import io.millrace.client.simulated.SimulatedClient;
import io.millrace.common.concurrent.ManualLoop;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.millrace.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A receiver with two handlers, against scripted brokers in simulated time. */
class ReceiverTest {

  private static final Uuid TOPIC = new Uuid(7, 7);
  private static final int LOCK_MS = 3_000;

  private final ManualLoop loop = new ManualLoop();
  private final ScriptedLinks links = new ScriptedLinks(loop, this::handle);
  private final ArrayDeque<Runnable> runningHandlers = new ArrayDeque<>();
  private final List<Long> handled = new ArrayList<>();
  private final List<Long> accepted = new ArrayList<>();
  private final List<Long> renewed = new ArrayList<>();
  private final List<Long> givenBack = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final List<Integer> acceptedBeforeEachFetch = new ArrayList<>();
  private final Receiver receiver = receiver(2, 1);

  private int valueBytes = 1;
  private Compression compression = Compression.NONE;
  private boolean hasOutage;
  private boolean takesUntried = true;
  private LongConsumer work = _ -> {};
  private int leader = 1;
  private int silentBroker = -1;
  private long nextOffset;
  private List<Integer> assigned = List.of(0);

  /** If set, a fetch for a single partition waits until an acknowledgement follows it. */
  private @Nullable CompletableFuture<ResponseMessage> longPoll;

  private ErrorCode acknowledgeError = ErrorCode.NONE;
  private ErrorCode nextHeartbeatError = ErrorCode.NONE;

  private Receiver receiver(int concurrency, int prefetch) {
    return new Receiver(
        Queue.builder("jobs")
            .bootstrapServers("localhost:1")
            .concurrency(concurrency)
            .prefetch(prefetch)
            .maxRenewal(Duration.ofSeconds(20))
            .config(),
        SimulatedClient.cluster(loop, loop, links, "localhost:1"),
        "member",
        runningHandlers::add,
        (delivery, content) -> {
          if (hasOutage) {
            throw new OutageException("the registry is down", null);
          }
          handled.add(content.offset());
          work.accept(content.offset());
          return Verdict.of(Outcome.ACCEPT);
        });
  }

  @BeforeEach
  void start() {
    loop.run(receiver::start);
    loop.advanceMillis(200);
  }

  @Test
  void busyHandlers_stopTheFetching() {
    loop.advanceMillis(10_000);
    assertThat(runningHandlers).hasSize(2);
    assertThat(nextOffset).isEqualTo(3);

    finishHandlers();

    assertThat(accepted).containsExactlyInAnyOrder(0L, 1L, 2L);
    assertThat(nextOffset).isEqualTo(6);
  }

  @Test
  void duringAnOutage_messagesStayLocked_andAreHandledAfterIt() {
    hasOutage = true;
    for (int i = 0; i < 10; i++) {
      finishHandlers();
      loop.advanceMillis(1_000);
    }
    assertThat(nextOffset).isEqualTo(3);

    hasOutage = false;
    finishHandlers();

    assertThat(accepted).containsExactlyInAnyOrder(0L, 1L, 2L);
  }

  @Test
  void stop_doesNotWaitForTheEndOfAnOutage() {
    hasOutage = true;
    finishHandlers();

    loop.run(receiver::stop);
    loop.advanceMillis(2_000);

    assertThat(receiver.ended()).isCompleted();
  }

  @Test
  void largeMessages_stopTheFetchingBeforeThePrefetchIsReached() {
    valueBytes = 1 << 20;
    long before = nextOffset;

    loop.run(receiver(2, 100)::start);
    loop.advanceMillis(1_000);

    assertThat(nextOffset - before).isEqualTo(16);
  }

  @Test
  void compressedMessages_reachTheirHandlersOnce() {
    compression = Compression.GZIP;

    for (int i = 0; i < 3; i++) {
      finishHandlers();
    }

    assertThat(handled).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L);
  }

  @ParameterizedTest
  @CsvSource({"true, 501", "false, 1"})
  void quickHandler_getsSpareMessages_onlyIfTheyCanGoBack(boolean canGoBack, int perFetch) {
    takesUntried = canGoBack;
    startSingleHandler();
    runQuickly(30);
    long before = nextOffset;

    runQuickly(1);

    assertThat(nextOffset - before).isEqualTo(perFetch);
  }

  @Test
  void duringASlowMessage_earlierOnesAreAccepted_andSpareOnesGoBack() {
    startSingleHandler();
    runQuickly(30);
    long slow = nextOffset - 10;
    List<Long> acceptedMeanwhile = new ArrayList<>();
    work =
        offset -> {
          if (offset == slow) {
            IntStream.range(0, 50).forEach(_ -> loop.advanceMillis(5));
            acceptedMeanwhile.addAll(accepted);
          }
        };

    runningHandlers.remove().run();

    assertThat(handled.getLast()).isEqualTo(slow);
    assertThat(acceptedMeanwhile.getLast()).isEqualTo(slow - 1);
    assertThat(givenBack)
        .containsExactlyElementsOf(LongStream.range(slow + 1, nextOffset).boxed().toList());
  }

  @Test
  void handlerThatSlowsDownALittle_givesItsSpareMessagesBack() {
    startSingleHandler();
    runQuickly(30);
    int before = handled.size();
    work = _ -> IntStream.range(0, 10).forEach(_ -> loop.advanceMillis(5));

    runningHandlers.remove().run();

    assertThat(handled.size() - before).isLessThan(20);
    assertThat(givenBack).hasSizeGreaterThan(480);
  }

  @Test
  void handlerThatStopsTheReceiver_getsNoFurtherMessage() {
    work = _ -> receiver.stop();

    runningHandlers.remove().run();

    assertThat(handled).containsExactly(0L);
  }

  @Test
  void interruptOfOneMessage_doesNotReachTheNext() {
    List<Boolean> interrupted = new ArrayList<>();
    work =
        offset -> {
          interrupted.add(Thread.currentThread().isInterrupted());
          if (offset == 0) {
            Thread.currentThread().interrupt();
          }
        };

    runningHandlers.remove().run();

    assertThat(interrupted).containsExactly(false, false);
  }

  /** Replaces the usual receiver by one with the default settings. */
  private void startSingleHandler() {
    loop.run(receiver::stop);
    finishHandlers();
    loop.run(receiver(1, QueueConfig.AUTOMATIC_PREFETCH)::start);
    loop.advanceMillis(200);
  }

  private void runQuickly(int roundTrips) {
    for (int i = 0; i < roundTrips; i++) {
      runningHandlers.remove().run();
      loop.advanceMillis(10);
    }
  }

  @Test
  void locks_areRenewedInTimeButNotForever() {
    for (int i = 0; i < 12; i++) {
      loop.advanceMillis(LOCK_MS / 2);
      assertThat(renewed).contains(0L, 1L, 2L);
      renewed.clear();
    }
    loop.advanceMillis(LOCK_MS);
    renewed.clear();
    loop.advanceMillis(LOCK_MS);
    assertThat(renewed).isEmpty();
  }

  @Test
  void messageWhoseLockExpired_isNotHandled() {
    acknowledgeError = ErrorCode.INVALID_RECORD_STATE;
    loop.advanceMillis(LOCK_MS);

    finishHandlers();
    finishHandlers();

    assertThat(handled).containsExactlyInAnyOrder(0L, 1L, 3L, 4L, 5L);
  }

  @Test
  void afterAFailover_onlyTheNewLeadersMessagesCount() {
    links.down(1);
    leader = 2;
    loop.advanceMillis(LOCK_MS / 2);

    finishHandlers();
    finishHandlers();

    assertThat(handled).containsExactlyInAnyOrder(0L, 1L, 3L, 4L, 5L);
    assertThat(accepted).containsExactlyInAnyOrder(3L, 4L, 5L);
  }

  @Test
  void brokenConnection_losesNeitherTheLocksNorTheOutcomesOfRunningHandlers() {
    links.down(1);
    loop.advanceMillis(LOCK_MS / 2); // a renewal fails
    runningHandlers.remove().run();
    loop.advanceMillis(100);
    renewed.clear();

    links.up(1);
    loop.advanceMillis(LOCK_MS);

    assertThat(accepted).containsExactly(0L);
    assertThat(renewed).contains(1L);
  }

  @Test
  void afterABrokenConnection_outcomesAreSentBeforeTheirMessagesCanComeAgain() {
    links.down(1);
    loop.advanceMillis(LOCK_MS / 2); // a renewal fails
    finishHandlers();
    acceptedBeforeEachFetch.clear();

    links.up(1);
    loop.advanceMillis(LOCK_MS);

    assertThat(accepted).contains(0L, 1L);
    assertThat(acceptedBeforeEachFetch).first().isEqualTo(accepted.size());
  }

  @Test
  void stop_doesNotWaitLongForALeaderThatIsDown() {
    links.down(1);
    loop.run(receiver::stop);
    finishHandlers();
    loop.advanceMillis(20_000);

    assertThat(receiver.ended()).isCompleted();
  }

  @Test
  void silentLeader_isReplacedBeforeTheRequestTimesOut() {
    silentBroker = 1;
    finishHandlers();
    finishHandlers();
    loop.advanceMillis(6_000);
    leader = 2;
    loop.advanceMillis(4_000);

    finishHandlers();

    assertThat(accepted).containsExactlyInAnyOrder(3L, 4L, 5L);
  }

  @Test
  void stop_waitsForHandlersAndRepeatsTheirAcknowledgements() {
    acknowledgeError = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    loop.run(receiver::stop);
    finishHandlers();
    assertThat(receiver.ended()).isNotDone();

    acknowledgeError = ErrorCode.NONE;
    loop.advanceMillis(2_000);

    assertThat(accepted).containsExactly(0L, 1L);
    assertThat(runningHandlers).isEmpty();
    assertThat(events).containsExactly("join", "close", "leave");
    assertThat(receiver.ended()).isCompleted();
  }

  @Test
  void newPartition_doesNotWaitForTheLongPollOfAnother() {
    finishHandlers();
    longPoll = new CompletableFuture<>();
    finishHandlers();
    finishHandlers();
    assertThat(runningHandlers).isEmpty();

    assigned = List.of(0, 1);
    loop.advanceMillis(1_100); // one heartbeat

    assertThat(runningHandlers).isNotEmpty();
  }

  @Test
  void stop_doesNotWaitForAFrozenLeaderThatWasReplaced() {
    silentBroker = 1;
    loop.run(receiver::stop);
    finishHandlers();

    leader = 2;
    loop.advanceMillis(2_000);

    assertThat(receiver.ended()).isCompleted();
  }

  @Test
  void removedMember_joinsAgain() {
    nextHeartbeatError = ErrorCode.UNKNOWN_MEMBER_ID;
    loop.advanceMillis(2_000);

    assertThat(events).containsExactly("join", "join");
  }

  @Test
  void permanentError_endsTheReceiver() {
    nextHeartbeatError = ErrorCode.GROUP_AUTHORIZATION_FAILED;
    loop.advanceMillis(2_000);
    finishHandlers();

    assertThat(receiver.ended()).isCompletedExceptionally();
  }

  private void finishHandlers() {
    while (!runningHandlers.isEmpty()) {
      runningHandlers.remove().run();
    }
    loop.advanceMillis(500);
  }

  private CompletableFuture<ResponseMessage> handle(
      int port, RequestMessage request, short version) {
    if (port == silentBroker) {
      return new CompletableFuture<>();
    }
    if (longPoll != null && request instanceof ShareAcknowledgeRequest) {
      longPoll.complete(ShareFetchResponse.builder().build());
      longPoll = new CompletableFuture<>();
    } else if (longPoll != null
        && request instanceof ShareFetchRequest fetch
        && fetch.topics().get(0).partitions().size() == 1) {
      return longPoll;
    }
    return CompletableFuture.completedFuture(
        switch (request.apiKey()) {
          case SHARE_FETCH -> fetch((ShareFetchRequest) request);
          case SHARE_ACKNOWLEDGE -> acknowledge((ShareAcknowledgeRequest) request);
          case SHARE_GROUP_HEARTBEAT -> heartbeat((ShareGroupHeartbeatRequest) request);
          case FIND_COORDINATOR ->
              FindCoordinatorResponse.builder()
                  .coordinators(
                      List.of(
                          FindCoordinatorResponse.Coordinator.builder()
                              .nodeId(leader)
                              .host("localhost")
                              .port(leader)
                              .build()))
                  .build();
          default -> metadata();
        });
  }

  private ResponseMessage metadata() {
    var partition = MetadataResponsePartition.builder().leaderId(leader).leaderEpoch(leader);
    return MetadataResponse.builder()
        .brokers(
            Stream.of(1, 2)
                .map(id -> new MetadataResponseBroker(id, "localhost", id, null))
                .toList())
        .topics(
            List.of(
                MetadataResponseTopic.builder()
                    .name("jobs")
                    .topicId(TOPIC)
                    .partitions(List.of(partition.build(), partition.partitionIndex(1).build()))
                    .build()))
        .build();
  }

  private ResponseMessage heartbeat(ShareGroupHeartbeatRequest request) {
    if (request.memberEpoch() <= 0) {
      events.add(request.memberEpoch() == 0 ? "join" : "leave");
    }
    short error = nextHeartbeatError.code();
    nextHeartbeatError = ErrorCode.NONE;
    var partitions = new ShareGroupHeartbeatResponse.TopicPartitions(TOPIC, assigned);
    return ShareGroupHeartbeatResponse.builder()
        .errorCode(error)
        .memberEpoch(1)
        .heartbeatIntervalMs(1_000)
        .assignment(new ShareGroupHeartbeatResponse.Assignment(List.of(partitions)))
        .build();
  }

  /** The batch has one record more than is acquired, as with Kafka. */
  private ResponseMessage fetch(ShareFetchRequest request) {
    if (request.maxRecords() == 0) {
      return ShareFetchResponse.builder().build();
    }
    acceptedBeforeEachFetch.add(accepted.size());
    long first = nextOffset;
    nextOffset += Math.min(request.maxRecords(), request.maxBytes() / valueBytes);
    RecordBatchBuilder batch =
        new RecordBatchBuilder(compression, Compression.DEFAULT_LEVEL, 1024).baseOffset(first);
    for (long offset = first; offset <= nextOffset; offset++) {
      batch.append(0, null, new byte[valueBytes]);
    }
    var data =
        ShareFetchResponse.PartitionData.builder()
            .records(batch.build())
            .acquiredRecords(
                List.of(new ShareFetchResponse.AcquiredRecords(first, nextOffset - 1, (short) 1)))
            .build();
    return ShareFetchResponse.builder()
        .acquisitionLockTimeoutMs(LOCK_MS)
        .takesUntried(takesUntried)
        .responses(
            List.of(new ShareFetchResponse.ShareFetchableTopicResponse(TOPIC, List.of(data))))
        .build();
  }

  private ResponseMessage acknowledge(ShareAcknowledgeRequest request) {
    if (request.shareSessionEpoch() == -1) {
      events.add("close");
    } else if (acknowledgeError == ErrorCode.NONE && !request.topics().isEmpty()) {
      for (var range : request.topics().get(0).partitions().get(0).acknowledgementBatches()) {
        List<Long> offsets =
            range.acknowledgeTypes().contains(Acknowledgements.ACCEPT)
                ? accepted
                : range.untried() ? givenBack : renewed;
        LongStream.rangeClosed(range.firstOffset(), range.lastOffset()).forEach(offsets::add);
      }
    }
    var data =
        ShareAcknowledgeResponse.PartitionData.builder().errorCode(acknowledgeError.code()).build();
    return ShareAcknowledgeResponse.builder()
        .responses(
            List.of(
                new ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse(TOPIC, List.of(data))))
        .build();
  }
}

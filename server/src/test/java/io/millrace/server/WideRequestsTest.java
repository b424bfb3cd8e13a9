package io.millrace.server;

import static io.millrace.common.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.common.testing.Await;
import io.millrace.common.testing.LimitRow;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDir;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreateAclsRequest.AclCreation;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.DeleteRecordsRequest;
import io.millrace.protocol.message.DeleteRecordsRequest.DeleteRecordsPartition;
import io.millrace.protocol.message.DeleteRecordsRequest.DeleteRecordsTopic;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsRequest.DeleteTopicState;
import io.millrace.protocol.message.DescribeProducersRequest;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceRequest.PartitionProduceData;
import io.millrace.protocol.message.ProduceRequest.TopicProduceData;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeRequest.AcknowledgePartition;
import io.millrace.protocol.message.ShareAcknowledgeRequest.AcknowledgeTopic;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.network.Connection;
import io.millrace.protocol.network.ConnectionConfig;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.Records;
import io.millrace.server.embedded.EmbeddedCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests of each kind that name very many partitions, topics or users. {@code
 * -Dmillrace.partitions=10000} tries the largest topic.
 */
@Tag("thorough")
@Tag("memory")
class WideRequestsTest {
  private static final int PARTITIONS = Integer.getInteger("millrace.partitions", 1_200);
  private static final int TIMEOUT_MS = 120_000;
  private static final String TOPIC = "wide";
  private static final String LONG_NAME = "n".repeat(240);

  @TempDir static Path directory;

  private static EmbeddedCluster cluster;

  private static NetworkLoops network;
  private static Connection connection;

  @BeforeAll
  static void startNodes() {
    List<Properties> configs = EmbeddedCluster.plan(directory, 2);
    for (Properties config : configs) {
      config.setProperty("offsets.topic.num.partitions", "1");
      config.setProperty("transaction.state.log.num.partitions", "1");
      config.setProperty("share.coordinator.state.topic.num.partitions", "1");
      config.setProperty("authorizer.class.name", "standard");
      config.setProperty("super.users", "User:ANONYMOUS");
    }
    cluster = EmbeddedCluster.start(configs);
    network = new NetworkLoops("test", 1);
    connection = connect();
  }

  @AfterAll
  static void stopNodes() {
    network.close();
    cluster.close();
  }

  @Test
  @LimitRow("fetches from a disk")
  void requestsForAllPartitionsOfATopic_succeed() {
    var onLeader = all(i -> new CreateTopicsRequest.CreatableReplicaAssignment(i, List.of(1)));
    succeed(
        createTopics(List.of(new CreatableTopic(TOPIC, -1, (short) -1, onLeader, List.of())))
            .build());
    many(5, i -> start(produce(null, () -> new RecordBatchBuilder(100))))
        .forEach(answer -> assertThat(errorsOf(answer.join())).isEmpty());

    restartLeader();
    searchByTime();
    fetchFromDisk();
    receiveAndAcknowledge();
    commitTransaction();
    succeed(
        new DescribeProducersRequest(
            List.of(new DescribeProducersRequest.TopicRequest(TOPIC, all(i -> i)))));
    var epochs = all(i -> new OffsetForLeaderPartition(i, -1, 0));
    succeed(
        new OffsetForLeaderEpochRequest(
            -1, List.of(new OffsetForLeaderTopic(TOPIC, epochs, Uuid.ZERO))));
    var replicas = List.of(new AlterReplicaLogDirTopic(TOPIC, all(i -> i)));
    String sameDirectory = directory.resolve("node-1").toString();
    succeed(
        new AlterReplicaLogDirsRequest(List.of(new AlterReplicaLogDir(sameDirectory, replicas))));

    succeed(reassign(TOPIC, PARTITIONS));
    Await.awaitTrue(() -> topic().partitions().stream().allMatch(one -> one.isr().size() == 2));
    var deletions = all(i -> new DeleteRecordsPartition(i, 1));
    succeed(
        new DeleteRecordsRequest(List.of(new DeleteRecordsTopic(TOPIC, deletions)), TIMEOUT_MS));
  }

  /** A repeated partition takes as many places in the append queue as different ones would. */
  @Test
  void pipelinedProducesOfSeveralClients_waitTheirTurn() {
    var onLeader = List.of(new CreateTopicsRequest.CreatableReplicaAssignment(0, List.of(1)));
    succeed(
        createTopics(List.of(new CreatableTopic("busy", -1, (short) -1, onLeader, List.of())))
            .build());
    Uuid id = Objects.requireNonNull(cluster.node(1).image().topics().topic("busy")).id();
    var batch =
        new RecordBatchBuilder(100).append(System.currentTimeMillis(), null, new byte[1]).build();
    List<Connection> clients = many(4, i -> connect());

    var answers =
        many(
            8,
            i -> {
              var topic =
                  new TopicProduceData(
                      "", id, many(35_000, p -> new PartitionProduceData(0, batch.retain())));
              var request =
                  new ProduceRequest(
                      null, (short) -1, TIMEOUT_MS, List.of(topic), "", false, false);
              return clients.get(i % clients.size()).send(request, Duration.ofMillis(TIMEOUT_MS));
            });

    for (var answer : answers) {
      var results = ((ProduceResponse) answer.join()).responses().get(0).partitionResponses();
      assertThat(results.stream().map(one -> ErrorCode.forCode(one.errorCode())).distinct())
          .containsExactly(ErrorCode.NONE);
    }
  }

  @Test
  @LimitRow("metadata")
  void newPartitions_areLimitedOnlyByTheBudgetForMetadata() {
    IntFunction<CreatableTopic> large =
        i -> new CreatableTopic("large-" + i, 6_000, (short) 1, List.of(), List.of());

    succeed(createTopics(many(2, large)).validateOnly(true).build());

    ResponseMessage refused = send(createTopics(many(1_000, large)).build());
    assertThat(Messages.valuesOf(refused, "errorMessage"))
        .hasSize(1_000)
        .allMatch(message -> String.valueOf(message).contains("MILLRACE_HEAP"));
  }

  @Test
  @LimitRow({"changes of topics", "topics that a Metadata"})
  void manyTopics_areCreatedGrownConfiguredAndDeleted() {
    List<String> names = many(300, i -> LONG_NAME + i);
    var asked = many(names.size(), i -> MetadataRequestTopic.builder().name(names.get(i)).build());
    send(MetadataRequest.builder().topics(asked).allowAutoTopicCreation(true).build());
    Await.awaitTrue(
        () -> names.stream().allMatch(cluster.node(1).image().topics().idsByName()::containsKey));

    succeed(
        new CreatePartitionsRequest(
            many(names.size(), i -> new CreatePartitionsTopic(names.get(i), 40, null)),
            TIMEOUT_MS,
            true));
    String replicas = String.join(",", many(600, i -> (100_000_000 + i) + ":100000000"));
    var throttle =
        List.of(new AlterableConfig("leader.replication.throttled.replicas", (byte) 0, replicas));
    succeed(
        new IncrementalAlterConfigsRequest(
            many(names.size(), i -> new AlterConfigsResource((byte) 2, names.get(i), throttle)),
            false));
    succeed(
        DeleteTopicsRequest.builder()
            .topics(many(names.size(), i -> new DeleteTopicState(names.get(i), Uuid.ZERO)))
            .timeoutMs(TIMEOUT_MS)
            .build());
  }

  @Test
  @LimitRow("changes of topics")
  void electionsAndReassignments_largerThanARequestToTheController_getAllTheirResults() {
    int count = 35_000;
    var partitions =
        List.of(new ElectLeadersRequest.TopicPartitions(LONG_NAME, many(count, i -> i)));
    RequestMessage elect =
        ElectLeadersRequest.builder().topicPartitions(partitions).timeoutMs(TIMEOUT_MS).build();

    for (RequestMessage request : List.of(elect, reassign(LONG_NAME, count))) {
      assertThat(errorsOf(send(request)))
          .isEqualTo(Map.of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, (long) count));
    }
  }

  @Test
  @LimitRow("partitions of one topic")
  void topicWithTooManyPartitions_isToldTheLimit() {
    IntFunction<RequestMessage> create =
        count ->
            createTopics(
                    List.of(new CreatableTopic("widest", count, (short) 1, List.of(), List.of())))
                .validateOnly(true)
                .build();

    succeed(create.apply(10_000));
    assertThat(firstMessage(create.apply(10_001))).contains("10001", "a topic is 10000");
  }

  /** Each entry is invalid, so that a request that is not too large changes nothing either. */
  @Test
  @LimitRow("ACLs or credentials that one request changes")
  void requestWithTooManyAclsOrUsers_isToldTheLimit() {
    var acl = new AclCreation((byte) 2, "t", (byte) 3, "nobody", "*", (byte) 3, (byte) 3);
    List<IntFunction<RequestMessage>> requests =
        List.of(
            count -> new CreateAclsRequest(many(count, i -> acl)),
            count ->
                new AlterUserScramCredentialsRequest(
                    many(count, i -> new ScramCredentialDeletion("u" + i, (byte) 9)), List.of()));

    for (var request : requests) {
      assertThat(errorsOf(send(request.apply(10_000))))
          .doesNotContainKey(ErrorCode.POLICY_VIOLATION);
      assertThat(firstMessage(request.apply(10_001)))
          .contains("10001", "limit is 10000; divide it");
    }
  }

  private static String firstMessage(RequestMessage request) {
    return String.valueOf(Messages.valuesOf(send(request), "errorMessage").getFirst());
  }

  @Test
  void manyAclsAndUsers_areCreated() {
    succeed(
        new CreateAclsRequest(
            many(
                4_500,
                i ->
                    new AclCreation(
                        (byte) 2,
                        LONG_NAME + i,
                        (byte) 3,
                        "User:" + LONG_NAME.repeat(2),
                        "*",
                        (byte) 3,
                        (byte) 3))));
    succeed(
        new AlterUserScramCredentialsRequest(
            List.of(),
            many(
                1_100,
                i ->
                    new ScramCredentialUpsertion(
                        "user-" + i,
                        (byte) 1,
                        4_096,
                        ByteBuffer.allocate(8),
                        ByteBuffer.allocate(32)))));

    assertThat(cluster.node(1).image().acls().size()).isEqualTo(4_500);
    assertThat(cluster.node(1).image().credentials().users().size()).isEqualTo(1_100);
  }

  /** Afterwards no records are in the leader's memory. */
  private static void restartLeader() {
    cluster.stop(1);
    cluster.launch(List.of(1));
    connection = connect();
    Await.eventually(() -> succeed(listOffsets(-1)));
  }

  private static void searchByTime() {
    assertThat(Messages.valuesOf(succeed(listOffsets(0)), "offset")).isEqualTo(all(i -> 0L));
  }

  private static void fetchFromDisk() {
    Set<Integer> unread = new HashSet<>(all(i -> i));
    Await.awaitTrue(() -> {
      var wanted =
          all(i ->
              FetchRequest.FetchPartition.builder()
                  .partition(i)
                  .fetchOffset(unread.contains(i) ? 0 : 5)
                  .partitionMaxBytes(1 << 20)
                  .build());
      var response =
          (FetchResponse)
              succeed(
                  FetchRequest.builder()
                      .maxWaitMs(500)
                      .minBytes(1)
                      .topics(List.of(new FetchRequest.FetchTopic("", topic().id(), wanted)))
                      .build());
      for (var partition : response.responses().get(0).partitions()) {
        if (release(partition.records())) {
          unread.remove(partition.partitionIndex());
        }
      }
      return unread.isEmpty();
    });
  }

  private static void receiveAndAcknowledge() {
    // This start needs a search by time in each partition.
    var settings =
        List.of(
            new AlterableConfig("share.auto.offset.reset", (byte) 0, "by_duration:P1D"),
            new AlterableConfig("share.record.lock.duration.ms", (byte) 0, "60000"));
    succeed(
        new IncrementalAlterConfigsRequest(
            List.of(new AlterConfigsResource((byte) 32, "queue", settings)), false));
    Node coordinator = GroupCalls.awaitCoordinator(cluster.running(), "queue");
    var join = new ShareGroupHeartbeatRequest("queue", "member", 0, null, List.of(TOPIC));
    Await.eventually(() -> assertThat(errorsOf(GroupCalls.send(coordinator, join))).isEmpty());

    var wanted =
        List.of(
            new ShareFetchRequest.FetchTopic(
                topic().id(), all(i -> new ShareFetchRequest.FetchPartition(i, List.of()))));
    var fetch =
        ShareFetchRequest.builder()
            .groupId("queue")
            .memberId("member")
            .maxWaitMs(500)
            .maxRecords(5 * PARTITIONS)
            .batchSize(5)
            .topics(wanted);
    AtomicInteger epoch = new AtomicInteger();
    Set<Integer> unread = new HashSet<>(all(i -> i));
    Await.awaitTrue(() -> {
      var response =
          (ShareFetchResponse) succeed(fetch.shareSessionEpoch(epoch.getAndIncrement()).build());
      for (var topic : response.responses()) {
        for (var partition : topic.partitions()) {
          if (release(partition.records())) {
            unread.remove(partition.partitionIndex());
          }
        }
      }
      return unread.isEmpty();
    });

    var accept =
        List.of(
            new ShareAcknowledgeRequest.AcknowledgementBatch(0, 0, List.of((byte) 1), "", false));
    var accepted =
        new AcknowledgeTopic(topic().id(), all(i -> new AcknowledgePartition(i, accept)));
    succeed(new ShareAcknowledgeRequest("queue", "member", epoch.get(), false, List.of(accepted)));
  }

  private static void commitTransaction() {
    IntSupplier find =
        () -> GroupCalls.findCoordinators(cluster.node(1), (byte) 1, "id").get(0).nodeId();
    Await.awaitTrue(() -> find.getAsInt() > 0);
    Node coordinator = cluster.node(find.getAsInt());
    var init =
        InitProducerIdRequest.builder()
            .transactionalId("id")
            .transactionTimeoutMs(TIMEOUT_MS)
            .build();
    Await.eventually(() -> assertThat(errorsOf(GroupCalls.send(coordinator, init))).isEmpty());
    var producer = (InitProducerIdResponse) GroupCalls.send(coordinator, init);
    long id = producer.producerId();
    short epoch = producer.producerEpoch();

    succeed(
        produce(
            "id",
            () -> new RecordBatchBuilder(100).producerState(id, epoch, 0).transactional(true)));
    assertThat(errorsOf(GroupCalls.send(coordinator, new EndTxnRequest("id", id, epoch, true))))
        .isEmpty();

    List<Long> afterMarkers = all(i -> 7L);
    Await.awaitTrue(() -> Messages.valuesOf(send(listOffsets(-1)), "offset").equals(afterMarkers));
  }

  private static CreateTopicsRequest.Builder createTopics(List<CreatableTopic> topics) {
    return CreateTopicsRequest.builder().topics(topics).timeoutMs(TIMEOUT_MS);
  }

  private static RequestMessage produce(
      @Nullable String transactionalId, Supplier<RecordBatchBuilder> batch) {
    long now = System.currentTimeMillis();
    var batches =
        all(i -> new PartitionProduceData(i, batch.get().append(now, null, new byte[1]).build()));
    return new ProduceRequest(
        transactionalId,
        (short) -1,
        TIMEOUT_MS,
        List.of(new TopicProduceData("", topic().id(), batches)),
        "",
        false,
        false);
  }

  private static RequestMessage listOffsets(long time) {
    var wanted = new ListOffsetsTopic(TOPIC, all(i -> new ListOffsetsPartition(i, -1, time)));
    return ListOffsetsRequest.builder().replicaId(-1).topics(List.of(wanted)).build();
  }

  private static RequestMessage reassign(String topic, int partitions) {
    var moves = many(partitions, i -> new ReassignablePartition(i, List.of(1, 2)));
    return new AlterPartitionReassignmentsRequest(
        TIMEOUT_MS, true, List.of(new ReassignableTopic(topic, moves)));
  }

  /** Returns whether there were any records. */
  private static boolean release(@Nullable Records records) {
    if (records == null) {
      return false;
    }
    int bytes = records.sizeInBytes();
    records.release();
    return bytes > 0;
  }

  private static TopicImage topic() {
    return Objects.requireNonNull(cluster.node(1).image().topics().topic(TOPIC));
  }

  private static Connection connect() {
    return await(
        Connection.connect(
            network, "localhost", cluster.node(1).port(), ConnectionConfig.withClientId("test")));
  }

  private static CompletableFuture<ResponseMessage> start(RequestMessage request) {
    return connection.send(request, Duration.ofMillis(TIMEOUT_MS));
  }

  private static ResponseMessage send(RequestMessage request) {
    return start(request).join();
  }

  private static ResponseMessage succeed(RequestMessage request) {
    ResponseMessage response = send(request);
    assertThat(errorsOf(response)).as("errors of %s", request.apiKey()).isEmpty();
    return response;
  }

  private static Map<ErrorCode, Long> errorsOf(ResponseMessage response) {
    return Messages.errorsOf(response).stream()
        .collect(Collectors.groupingBy(error -> error, Collectors.counting()));
  }

  private static <T> List<T> all(IntFunction<T> ofPartition) {
    return many(PARTITIONS, ofPartition);
  }

  private static <T> List<T> many(int count, IntFunction<T> element) {
    return IntStream.range(0, count).mapToObj(element).toList();
  }
}

package io.millrace.server;

import static io.millrace.common.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.common.testing.Await;
import io.millrace.coordinator.StoredRecord;
import io.millrace.coordinator.share.state.SharePartitionKey;
import io.millrace.coordinator.share.state.StateRecord;
import io.millrace.coordinator.share.state.StateRecordCodec;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AddOffsetsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import io.millrace.protocol.message.ConsumerGroupDescribeRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.DeleteGroupsRequest;
import io.millrace.protocol.message.DeleteRecordsRequest;
import io.millrace.protocol.message.DeleteRecordsRequest.DeleteRecordsPartition;
import io.millrace.protocol.message.DeleteRecordsRequest.DeleteRecordsTopic;
import io.millrace.protocol.message.DeleteShareGroupOffsetsRequest;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.millrace.protocol.message.DescribeTransactionsRequest;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchRequest.FetchPartition;
import io.millrace.protocol.message.FetchRequest.FetchTopic;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.LeaveGroupRequest.MemberIdentity;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.millrace.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.millrace.protocol.message.OffsetDeleteRequest;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceRequest.PartitionProduceData;
import io.millrace.protocol.message.ProduceRequest.TopicProduceData;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import io.millrace.protocol.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import io.millrace.protocol.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import io.millrace.protocol.message.WriteShareGroupStateRequest;
import io.millrace.protocol.message.WriteTxnMarkersRequest;
import io.millrace.protocol.message.WriteTxnMarkersRequest.WritableTxnMarker;
import io.millrace.protocol.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import io.millrace.protocol.network.Connection;
import io.millrace.protocol.network.ConnectionConfig;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.server.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every API that addresses a partition or a group to the wrong broker, with a request that is
 * also invalid in other ways. The client must get only the wrong-broker error, because a node that
 * does not know the partition's state must not return a permanent error.
 */
class AuthorityTest {
  private static final String TOPIC = "orders";
  private static final String GROUP = "billing";
  private static final String TRANSACTION = "payments";

  /** Any broker answers these, from the metadata or for itself. */
  private static final Set<ApiKey> NEED_NO_AUTHORITY =
      EnumSet.of(
          ApiKey.API_VERSIONS,
          ApiKey.METADATA,
          ApiKey.SASL_HANDSHAKE,
          ApiKey.SASL_AUTHENTICATE,
          ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS,
          ApiKey.ALTER_USER_SCRAM_CREDENTIALS,
          ApiKey.CREATE_DELEGATION_TOKEN,
          ApiKey.RENEW_DELEGATION_TOKEN,
          ApiKey.EXPIRE_DELEGATION_TOKEN,
          ApiKey.DESCRIBE_DELEGATION_TOKEN,
          ApiKey.INIT_PRODUCER_ID,
          ApiKey.FIND_COORDINATOR,
          ApiKey.CREATE_TOPICS,
          ApiKey.DELETE_TOPICS,
          ApiKey.CREATE_PARTITIONS,
          ApiKey.DESCRIBE_TOPIC_PARTITIONS,
          ApiKey.DESCRIBE_CLUSTER,
          ApiKey.DESCRIBE_LOG_DIRS,
          ApiKey.ALTER_REPLICA_LOG_DIRS,
          ApiKey.DESCRIBE_CLIENT_QUOTAS,
          ApiKey.ALTER_CLIENT_QUOTAS,
          ApiKey.DESCRIBE_CONFIGS,
          ApiKey.ALTER_CONFIGS,
          ApiKey.INCREMENTAL_ALTER_CONFIGS,
          ApiKey.DESCRIBE_ACLS,
          ApiKey.CREATE_ACLS,
          ApiKey.DELETE_ACLS,
          ApiKey.DESCRIBE_QUORUM,
          ApiKey.ELECT_LEADERS,
          ApiKey.ALTER_PARTITION_REASSIGNMENTS,
          ApiKey.LIST_PARTITION_REASSIGNMENTS,
          ApiKey.UNREGISTER_BROKER,
          ApiKey.ADD_RAFT_VOTER,
          ApiKey.REMOVE_RAFT_VOTER,
          ApiKey.UPDATE_FEATURES,
          ApiKey.LIST_CONFIG_RESOURCES,
          ApiKey.LIST_GROUPS,
          ApiKey.LIST_TRANSACTIONS,
          ApiKey.DESCRIBE_PRODUCERS);

  @TempDir static Path directory;
  private static EmbeddedCluster cluster;
  private static final NetworkLoops loops = new NetworkLoops("test", 1);

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.start(EmbeddedCluster.plan(directory, 2));
  }

  @AfterAll
  static void stop() {
    loops.close();
    cluster.close();
  }

  @Test
  void wrongBrokerError_takesPrecedenceOverOtherErrors() {
    // given
    Connection follower = connect(otherThan(awaitLeader()));
    Connection noCoordinator =
        connect(otherThan(GroupCalls.awaitCoordinator(cluster.running(), GROUP)));
    Uuid topicId = topic().id();
    Map<ApiKey, RequestMessage> toPartition = new EnumMap<>(ApiKey.class);
    toPartition.put(ApiKey.PRODUCE, tooLargeProduce(topicId));
    toPartition.put(ApiKey.FETCH, fetchBeyondTheEnd(topicId));
    toPartition.put(ApiKey.LIST_OFFSETS, listOffsetsOfUnknownKind());
    toPartition.put(ApiKey.OFFSET_FOR_LEADER_EPOCH, endOfUnknownEpoch());
    toPartition.put(ApiKey.DELETE_RECORDS, deletionBeyondTheEnd());
    toPartition.put(ApiKey.SHARE_FETCH, shareFetch(topicId));
    toPartition.put(ApiKey.SHARE_ACKNOWLEDGE, malformedAcknowledgement(topicId));
    toPartition.put(ApiKey.WRITE_TXN_MARKERS, markerOfUnknownProducer());
    Map<ApiKey, RequestMessage> toCoordinator = ofUnknownMember();

    // when, then
    for (ApiKey key : ApiKey.values()) {
      if (follower.versions().range(key) == null
          || key.isPrivate()
          || NEED_NO_AUTHORITY.contains(key)) {
        continue;
      }
      RequestMessage request =
          Objects.requireNonNull(
              toPartition.containsKey(key) ? toPartition.get(key) : toCoordinator.get(key),
              key + " is new: add an invalid request, or add it to NEED_NO_AUTHORITY");
      Connection wrong = toPartition.containsKey(key) ? follower : noCoordinator;
      List<ErrorCode> errors = Messages.errorsOf(await(wrong.send(request, Duration.ofSeconds(9))));
      assertThat(errors).as("errors of %s", key).isNotEmpty().allMatch(ErrorCode::isRetriable);
    }
  }

  // ---- requests

  private static ProduceRequest tooLargeProduce(Uuid topicId) {
    RecordBatchBuilder batch = new RecordBatchBuilder(4 << 20);
    batch.append(1, null, new byte[2 << 20]);
    return ProduceRequest.builder()
        .acks((short) -1)
        .timeoutMs(1_000)
        .topicData(
            List.of(
                new TopicProduceData(
                    "", topicId, List.of(new PartitionProduceData(0, batch.build())))))
        .build();
  }

  private static FetchRequest fetchBeyondTheEnd(Uuid topicId) {
    FetchPartition partition =
        FetchPartition.builder().currentLeaderEpoch(-1).fetchOffset(1L << 40).build();
    return FetchRequest.builder()
        .topics(
            List.of(FetchTopic.builder().topicId(topicId).partitions(List.of(partition)).build()))
        .build();
  }

  private static ShareFetchRequest shareFetch(Uuid topicId) {
    var partition = ShareFetchRequest.FetchPartition.builder().build();
    return ShareFetchRequest.builder()
        .groupId(GROUP)
        .memberId("nobody")
        .maxRecords(1)
        .topics(List.of(new ShareFetchRequest.FetchTopic(topicId, List.of(partition))))
        .build();
  }

  /** In the session that the fetch has opened. */
  private static ShareAcknowledgeRequest malformedAcknowledgement(Uuid topicId) {
    var batch =
        new ShareAcknowledgeRequest.AcknowledgementBatch(9, 3, List.of((byte) 7), "", false);
    var partition = new ShareAcknowledgeRequest.AcknowledgePartition(0, List.of(batch));
    return new ShareAcknowledgeRequest(
        GROUP,
        "nobody",
        1,
        false,
        List.of(new ShareAcknowledgeRequest.AcknowledgeTopic(topicId, List.of(partition))));
  }

  private static WriteShareGroupStateRequest updateOfUnknownState() {
    StoredRecord update =
        new StateRecordCodec()
            .encode(
                new StateRecord.Update(
                    new SharePartitionKey(GROUP, new Uuid(4, 4), 0), 7, 7, List.of()));
    var entry =
        new WriteShareGroupStateRequest.StateEntry(
            update.key(), Objects.requireNonNull(update.value()));
    return WriteShareGroupStateRequest.builder()
        .calls(List.of(new WriteShareGroupStateRequest.StateCall(List.of(entry))))
        .build();
  }

  private static ListOffsetsRequest listOffsetsOfUnknownKind() {
    return ListOffsetsRequest.builder()
        .replicaId(-1)
        .topics(List.of(new ListOffsetsTopic(TOPIC, List.of(new ListOffsetsPartition(0, -1, -99)))))
        .build();
  }

  private static DeleteRecordsRequest deletionBeyondTheEnd() {
    return DeleteRecordsRequest.builder()
        .timeoutMs(1_000)
        .topics(
            List.of(
                new DeleteRecordsTopic(TOPIC, List.of(new DeleteRecordsPartition(0, 1L << 40)))))
        .build();
  }

  private static WriteTxnMarkersRequest markerOfUnknownProducer() {
    return new WriteTxnMarkersRequest(
        List.of(
            new WritableTxnMarker(
                7,
                (short) 0,
                true,
                List.of(new WritableTxnMarkerTopic(TOPIC, List.of(0))),
                0,
                (byte) 0)));
  }

  private static OffsetForLeaderEpochRequest endOfUnknownEpoch() {
    return new OffsetForLeaderEpochRequest(
        -1,
        List.of(
            new OffsetForLeaderTopic(
                TOPIC, List.of(new OffsetForLeaderPartition(0, -1, 999)), Uuid.ZERO)));
  }

  private static Map<ApiKey, RequestMessage> ofUnknownMember() {
    Map<ApiKey, RequestMessage> requests = new EnumMap<>(ApiKey.class);
    requests.put(
        ApiKey.JOIN_GROUP,
        JoinGroupRequest.builder()
            .groupId(GROUP)
            .memberId("nobody")
            .sessionTimeoutMs(1)
            .protocolType("consumer")
            .build());
    requests.put(
        ApiKey.SYNC_GROUP,
        SyncGroupRequest.builder()
            .groupId(GROUP)
            .memberId("nobody")
            .generationId(7)
            .protocolType("consumer")
            .protocolName("range")
            .build());
    requests.put(ApiKey.HEARTBEAT, new HeartbeatRequest(GROUP, 7, "nobody", null));
    requests.put(
        ApiKey.LEAVE_GROUP,
        LeaveGroupRequest.builder()
            .groupId(GROUP)
            .members(List.of(new MemberIdentity("nobody", null, null)))
            .build());
    requests.put(
        ApiKey.CONSUMER_GROUP_HEARTBEAT,
        ConsumerGroupHeartbeatRequest.builder()
            .groupId(GROUP)
            .memberId("nobody")
            .memberEpoch(7)
            .build());
    requests.put(
        ApiKey.STREAMS_GROUP_HEARTBEAT,
        StreamsGroupHeartbeatRequest.builder()
            .groupId(GROUP)
            .memberId("nobody")
            .memberEpoch(7)
            .build());
    requests.put(
        ApiKey.OFFSET_COMMIT,
        OffsetCommitRequest.builder()
            .groupId(GROUP)
            .memberId("nobody")
            .generationIdOrMemberEpoch(7)
            .topics(
                List.of(
                    OffsetCommitRequestTopic.builder()
                        .topicId(new Uuid(4, 4))
                        .partitions(
                            List.of(new OffsetCommitRequestPartition(0, 1, -1, "x".repeat(20_000))))
                        .build()))
            .build());
    requests.put(
        ApiKey.OFFSET_FETCH,
        OffsetFetchRequest.builder()
            .groups(List.of(new OffsetFetchRequestGroup(GROUP, "nobody", 7, null, false)))
            .build());
    requests.put(ApiKey.OFFSET_DELETE, new OffsetDeleteRequest(GROUP, List.of()));
    requests.put(ApiKey.DESCRIBE_GROUPS, new DescribeGroupsRequest(List.of(GROUP), false));
    requests.put(
        ApiKey.CONSUMER_GROUP_DESCRIBE, new ConsumerGroupDescribeRequest(List.of(GROUP), false));
    requests.put(
        ApiKey.STREAMS_GROUP_DESCRIBE,
        StreamsGroupDescribeRequest.builder().groupIds(List.of(GROUP)).build());
    requests.put(
        ApiKey.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
        StreamsGroupTopologyDescriptionUpdateRequest.builder()
            .groupId(GROUP)
            .memberId("nobody")
            .build());
    requests.put(ApiKey.DELETE_GROUPS, new DeleteGroupsRequest(List.of(GROUP)));
    requests.put(
        ApiKey.TXN_OFFSET_COMMIT,
        TxnOffsetCommitRequest.builder()
            .transactionalId(TRANSACTION)
            .groupId(GROUP)
            .producerId(7)
            .topics(
                List.of(
                    new TxnOffsetCommitRequestTopic(
                        "nothing",
                        Uuid.ZERO,
                        List.of(new TxnOffsetCommitRequestPartition(0, 1, -1, null)))))
            .build());
    requests.put(
        ApiKey.ADD_PARTITIONS_TO_TXN,
        AddPartitionsToTxnRequest.builder()
            .transactions(
                List.of(
                    new AddPartitionsToTxnTransaction(
                        TRANSACTION,
                        7,
                        (short) 0,
                        false,
                        List.of(new AddPartitionsToTxnTopic("nothing", List.of(0))))))
            .build());
    requests.put(
        ApiKey.ADD_OFFSETS_TO_TXN, new AddOffsetsToTxnRequest(TRANSACTION, 7, (short) 0, GROUP));
    requests.put(
        ApiKey.SHARE_GROUP_HEARTBEAT, new ShareGroupHeartbeatRequest(GROUP, "", 7, null, null));
    requests.put(ApiKey.SHARE_GROUP_DESCRIBE, new ShareGroupDescribeRequest(List.of(GROUP), false));
    requests.put(
        ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
        new DescribeShareGroupOffsetsRequest(
            List.of(new DescribeShareGroupOffsetsRequestGroup(GROUP, null, false))));
    requests.put(
        ApiKey.ALTER_SHARE_GROUP_OFFSETS,
        new AlterShareGroupOffsetsRequest(
            GROUP,
            List.of(
                new AlterShareGroupOffsetsRequestTopic(
                    TOPIC,
                    List.of(new AlterShareGroupOffsetsRequestPartition(0, -5)),
                    List.of()))));
    requests.put(
        ApiKey.DELETE_SHARE_GROUP_OFFSETS, new DeleteShareGroupOffsetsRequest(GROUP, List.of()));
    requests.put(ApiKey.WRITE_SHARE_GROUP_STATE, updateOfUnknownState());
    requests.put(ApiKey.END_TXN, new EndTxnRequest(TRANSACTION, 7, (short) 0, true));
    requests.put(
        ApiKey.DESCRIBE_TRANSACTIONS, new DescribeTransactionsRequest(List.of(TRANSACTION)));
    return requests;
  }

  // ---- nodes

  private static TopicImage topic() {
    return Objects.requireNonNull(cluster.node(1).image().topics().topic(TOPIC));
  }

  private static Connection connect(Node node) {
    return await(
        Connection.connect(loops, "localhost", node.port(), ConnectionConfig.withClientId("test")));
  }

  private static Node otherThan(Node node) {
    return cluster.node(1) == node ? cluster.node(2) : cluster.node(1);
  }

  /** Creates the topic, and waits until both nodes know their roles. */
  private static Node awaitLeader() {
    Connection any = connect(cluster.node(1));
    await(
        any.send(
            CreateTopicsRequest.builder()
                .timeoutMs(10_000)
                .topics(
                    List.of(
                        CreatableTopic.builder()
                            .name(TOPIC)
                            .numPartitions(1)
                            .replicationFactor((short) 2)
                            .build()))
                .build(),
            Duration.ofSeconds(20)));
    Await.awaitTrue(() ->
        cluster.running().stream().allMatch(node -> node.image().topics().topic(TOPIC) != null));
    PartitionImage partition = topic().partitions().get(0);
    return cluster.node(partition.leader());
  }
}

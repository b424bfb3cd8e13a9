package io.millrace.server.handler.access;

import static io.millrace.protocol.acl.AclOperation.ALTER;
import static io.millrace.protocol.acl.AclOperation.CLUSTER_ACTION;
import static io.millrace.protocol.acl.AclOperation.DESCRIBE;
import static io.millrace.protocol.acl.AclOperation.IDEMPOTENT_WRITE;
import static io.millrace.protocol.acl.AclOperation.READ;
import static io.millrace.protocol.acl.AclOperation.WRITE;
import static io.millrace.server.handler.access.Split.each;

import io.millrace.metadata.request.Result;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.message.AddOffsetsToTxnRequest;
import io.millrace.protocol.message.AddOffsetsToTxnResponse;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.millrace.protocol.message.AddPartitionsToTxnResponse;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import io.millrace.protocol.message.DescribeTransactionsRequest;
import io.millrace.protocol.message.DescribeTransactionsResponse;
import io.millrace.protocol.message.DescribeTransactionsResponse.TransactionState;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.EndTxnResponse;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.message.ListTransactionsRequest;
import io.millrace.protocol.message.ListTransactionsResponse;
import io.millrace.protocol.message.WriteTxnMarkersRequest;
import io.millrace.protocol.message.WriteTxnMarkersRequest.WritableTxnMarker;
import io.millrace.protocol.message.WriteTxnMarkersResponse;
import io.millrace.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult;
import io.millrace.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerResult;
import io.millrace.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerTopicResult;
import io.millrace.server.handler.record.HangingTransactions;
import io.millrace.server.network.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The permissions for idempotent producers and transactions. */
final class TransactionGuards {
  /** From this version on, only brokers send AddPartitionsToTxn. */
  private static final short FIRST_FOR_BROKERS = 4;

  private TransactionGuards() {}

  static void addTo(Guards guards) {
    guards.whole(
        InitProducerIdRequest.class,
        TransactionGuards::producerId,
        (request, why) ->
            InitProducerIdResponse.builder()
                .errorCode(why.code())
                .producerEpoch((short) -1)
                .build());
    guards.whole(
        AddOffsetsToTxnRequest.class,
        (call, request) -> offsets(call, request.transactionalId(), request.groupId()),
        (request, why) -> AddOffsetsToTxnResponse.builder().errorCode(why.code()).build());
    guards.whole(
        EndTxnRequest.class,
        (call, request) -> call.transactionalId(WRITE, request.transactionalId()),
        (request, why) -> EndTxnResponse.builder().errorCode(why.code()).build());
    // Administrators send markers to abort a hanging transaction.
    guards.whole(
        WriteTxnMarkersRequest.class,
        (call, request) ->
            call.permissions().allows(ALTER, Resource.CLUSTER)
                ? null
                : call.cluster(CLUSTER_ACTION),
        (request, why) ->
            new WriteTxnMarkersResponse(
                each(request.markers(), marker -> refusedMarker(marker, why))));
    guards.add(AddPartitionsToTxnRequest.class, TransactionGuards::addPartitionsToTxn);
    guards.unlessBroker(DescribeTransactionsRequest.class, TransactionGuards::describeTransactions);
    guards.unlessBroker(ListTransactionsRequest.class, TransactionGuards::listTransactions);
  }

  private static @Nullable Result producerId(Call<?> call, InitProducerIdRequest request) {
    if (request.transactionalId() != null) {
      return call.transactionalId(WRITE, request.transactionalId());
    }
    return call.permissions().allowsOnAnyTopic(WRITE) ? null : call.cluster(IDEMPOTENT_WRITE);
  }

  /** The permissions needed to commit a group's offsets in a transaction. */
  static @Nullable Result offsets(Call<?> call, String transactionalId, String groupId) {
    Result refusal = call.transactionalId(WRITE, transactionalId);
    return refusal != null ? refusal : call.group(READ, groupId);
  }

  private static WritableTxnMarkerResult refusedMarker(WritableTxnMarker marker, Result why) {
    return new WritableTxnMarkerResult(
        marker.producerId(),
        each(
            marker.topics(),
            topic ->
                new WritableTxnMarkerTopicResult(
                    topic.name(),
                    each(
                        topic.partitionIndexes(),
                        index -> new WritableTxnMarkerPartitionResult(index, why.code())))));
  }

  /** A client adds all of its partitions or none. */
  private static CompletableFuture<Reply> addPartitionsToTxn(
      Call<AddPartitionsToTxnRequest> call, AddPartitionsToTxnRequest request) {
    if (call.context().version() >= FIRST_FOR_BROKERS) {
      Result why = call.cluster(CLUSTER_ACTION);
      return why == null
          ? call.pass(request)
          : Call.answer(AddPartitionsToTxnResponse.builder().errorCode(why.code()).build());
    }
    Result refusal = call.transactionalId(WRITE, request.v3AndBelowTransactionalId());
    var topics =
        Split.of(
            request.v3AndBelowTopics(),
            topic -> refusal != null ? refusal : call.topic(WRITE, topic.name()),
            (topic, why) -> notAdded(topic, why.error()));
    if (refusal == null && topics.refused().isEmpty()) {
      return call.pass(request);
    }
    var others =
        each(topics.allowed(), topic -> notAdded(topic, ErrorCode.OPERATION_NOT_ATTEMPTED));
    return Call.answer(
        AddPartitionsToTxnResponse.builder()
            .resultsByTopicV3AndBelow(topics.after(others))
            .build());
  }

  private static AddPartitionsToTxnTopicResult notAdded(
      AddPartitionsToTxnTopic topic, ErrorCode error) {
    return new AddPartitionsToTxnTopicResult(
        topic.name(),
        each(
            topic.partitions(),
            index -> new AddPartitionsToTxnPartitionResult(index, error.code())));
  }

  private static CompletableFuture<Reply> describeTransactions(
      Call<DescribeTransactionsRequest> call, DescribeTransactionsRequest request) {
    var ids =
        Split.of(
            request.transactionalIds(),
            id -> call.transactionalId(DESCRIBE, id),
            (id, why) ->
                TransactionState.builder().transactionalId(id).errorCode(why.code()).build());
    return call.pass(
        request.toBuilder().transactionalIds(ids.allowed()).build(),
        DescribeTransactionsResponse.class,
        response ->
            response.toBuilder()
                .transactionStates(
                    ids.after(each(response.transactionStates(), state -> visible(call, state))))
                .build());
  }

  private static TransactionState visible(Call<?> call, TransactionState state) {
    return state.toBuilder()
        .topics(
            state.topics().stream().filter(one -> call.permissions().sees(one.topic())).toList())
        .build();
  }

  private static CompletableFuture<Reply> listTransactions(
      Call<ListTransactionsRequest> call, ListTransactionsRequest request) {
    if (String.valueOf(call.context().clientId()).endsWith(HangingTransactions.CLIENT_ID_SUFFIX)) {
      // A broker aborts transactions that are not in the list, so it must never get only a part.
      return Call.answer(
          ListTransactionsResponse.builder()
              .errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code())
              .build());
    }
    Predicate<ListTransactionsResponse.TransactionState> visible =
        state ->
            call.permissions().allows(DESCRIBE, Resource.transactionalId(state.transactionalId()));
    return call.pass(
        request,
        ListTransactionsResponse.class,
        response ->
            response.toBuilder()
                .transactionStates(response.transactionStates().stream().filter(visible).toList())
                .build());
  }
}

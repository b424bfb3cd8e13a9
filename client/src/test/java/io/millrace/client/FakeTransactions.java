package io.millrace.client;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnResponse;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.EndTxnResponse;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.record.RecordBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The coordinator of one transactional id, with Kafka's rules: an epoch for each transaction, and a
 * retried EndTxn gets the same response. Guarded by the cluster.
 */
final class FakeTransactions {

  private static final long PRODUCER_ID = 7;

  private final FakeCluster cluster;
  private final boolean epochPerTransaction;
  private final Map<Short, Boolean> committed = new HashMap<>();
  private short epoch = -1;

  /**
   * @param epochPerTransaction false for the protocol before KIP-890
   */
  FakeTransactions(FakeCluster cluster, boolean epochPerTransaction) {
    this.cluster = cluster;
    this.epochPerTransaction = epochPerTransaction;
    cluster.transactionVersion(epochPerTransaction ? 2 : 0);
    cluster.speak(ApiKey.FIND_COORDINATOR, 6, (node, request) -> find(request));
    cluster.speak(ApiKey.INIT_PRODUCER_ID, 5, (node, request) -> register(request));
    cluster.speak(ApiKey.END_TXN, 5, (node, request) -> end((EndTxnRequest) request));
    cluster.speak(ApiKey.ADD_PARTITIONS_TO_TXN, 5, (node, request) -> add(request));
  }

  /** Whether consumers of committed records see the batch. */
  boolean isVisible(RecordBatch batch) {
    return batch.isTransactional() && committed.getOrDefault(batch.producerEpoch(), false);
  }

  /** Aborts the open transaction as if it had timed out. */
  void timeOut() {
    committed.put(epoch++, false);
  }

  private FindCoordinatorResponse find(Object request) {
    return FindCoordinatorResponse.builder()
        .coordinators(
            List.of(
                FindCoordinatorResponse.Coordinator.builder()
                    .key(((FindCoordinatorRequest) request).coordinatorKeys().get(0))
                    .nodeId(0)
                    .host("127.0.0.1")
                    .port(cluster.port(0))
                    .build()))
        .build();
  }

  private InitProducerIdResponse register(Object message) {
    InitProducerIdRequest request = (InitProducerIdRequest) message;
    boolean isRepeated = request.producerEpoch() == epoch - 1;
    if (request.producerEpoch() >= 0 && request.producerEpoch() != epoch && !isRepeated) {
      return InitProducerIdResponse.builder().errorCode(ErrorCode.PRODUCER_FENCED.code()).build();
    }
    if (request.producerEpoch() < 0 || !isRepeated) {
      committed.putIfAbsent(epoch, false);
      epoch++;
    }
    return InitProducerIdResponse.builder().producerId(PRODUCER_ID).producerEpoch(epoch).build();
  }

  private static AddPartitionsToTxnResponse add(Object request) {
    return AddPartitionsToTxnResponse.builder()
        .resultsByTopicV3AndBelow(
            ((AddPartitionsToTxnRequest) request)
                .v3AndBelowTopics().stream()
                    .map(
                        topic ->
                            new AddPartitionsToTxnTopicResult(
                                topic.name(),
                                topic.partitions().stream()
                                    .map(
                                        each ->
                                            new AddPartitionsToTxnPartitionResult(each, (short) 0))
                                    .toList()))
                    .toList())
        .build();
  }

  private EndTxnResponse end(EndTxnRequest request) {
    boolean isRepeated = request.producerEpoch() == epoch - 1 && epochPerTransaction;
    if (request.producerEpoch() != epoch && !isRepeated) {
      return refused(ErrorCode.PRODUCER_FENCED);
    }
    Boolean before = committed.get(request.producerEpoch());
    if (before != null && before != request.committed()) {
      return refused(ErrorCode.INVALID_TXN_STATE);
    }
    committed.put(request.producerEpoch(), request.committed());
    if (!epochPerTransaction) {
      return EndTxnResponse.builder().build();
    }
    if (!isRepeated) {
      epoch++;
    }
    return EndTxnResponse.builder().producerId(PRODUCER_ID).producerEpoch(epoch).build();
  }

  private static EndTxnResponse refused(ErrorCode error) {
    return EndTxnResponse.builder().errorCode(error.code()).build();
  }
}

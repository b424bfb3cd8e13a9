package io.millrace.client.admin;

import io.millrace.client.BrokerInfo;
import io.millrace.client.ClusterDescription;
import io.millrace.client.MillraceException;
import io.millrace.client.TopicPartition;
import io.millrace.client.TransactionDescription;
import io.millrace.client.TransactionListing;
import io.millrace.client.TransactionListings;
import io.millrace.client.TransactionState;
import io.millrace.client.admin.ByCoordinator.Outcome;
import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.network.Failures;
import io.millrace.client.network.LinkUse;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.DescribeTransactionsRequest;
import io.millrace.protocol.message.DescribeTransactionsResponse;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.message.ListTransactionsRequest;
import io.millrace.protocol.message.ListTransactionsResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Lists, describes and aborts transactions through their coordinators. Any thread; continues on the
 * loop.
 */
final class TransactionOperations {

  /** The timeout for one broker, the same as for listing groups. */
  private static final long BROKER_NANOS = Duration.ofSeconds(3).toNanos();

  private final ClusterClient cluster;
  private final long timeoutNanos;

  TransactionOperations(ClusterClient cluster, long timeoutNanos) {
    this.cluster = cluster;
    this.timeoutNanos = timeoutNanos;
  }

  CompletableFuture<TransactionListings> list(CompletableFuture<ClusterDescription> brokers) {
    return brokers.thenCompose(
        description -> {
          Map<BrokerInfo, CompletableFuture<List<TransactionListing>>> answers = new HashMap<>();
          for (BrokerInfo broker : description.brokers()) {
            if (!broker.fenced()) {
              answers.put(broker, ask(broker));
            }
          }
          return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
              .handle((done, failure) -> collect(answers));
        });
  }

  private CompletableFuture<List<TransactionListing>> ask(BrokerInfo broker) {
    long most = Math.min(timeoutNanos, BROKER_NANOS);
    ListTransactionsRequest everything = ListTransactionsRequest.builder().build();
    return Attempts.run(
        cluster,
        "listTransactions",
        most,
        () ->
            cluster
                .sendTo(broker, LinkUse.REQUESTS, everything, Short.MAX_VALUE, most)
                .thenApply(answer -> read((ListTransactionsResponse) answer, broker)));
  }

  private static List<TransactionListing> read(ListTransactionsResponse answer, BrokerInfo broker) {
    Answers.require(answer.errorCode(), null, "transactions of broker " + broker);
    return answer.transactionStates().stream()
        .map(
            each ->
                new TransactionListing(
                    each.transactionalId(),
                    each.producerId(),
                    TransactionState.ofWireName(each.transactionState()),
                    broker.id()))
        .toList();
  }

  /** Fails if the brokers do not support the request. */
  private static TransactionListings collect(
      Map<BrokerInfo, CompletableFuture<List<TransactionListing>>> answers) {
    // An id can be listed twice if its coordinator changes.
    Map<String, TransactionListing> found = new TreeMap<>();
    Map<BrokerInfo, MillraceException> unanswered = new HashMap<>();
    answers.forEach(
        (broker, answer) -> {
          try {
            answer.join().forEach(each -> found.put(each.transactionalId(), each));
          } catch (RuntimeException failure) {
            MillraceException reason = Failures.of(failure);
            if (reason.error() == ErrorCode.UNSUPPORTED_VERSION) {
              throw reason;
            }
            unanswered.put(broker, reason);
          }
        });
    return new TransactionListings(List.copyOf(found.values()), unanswered);
  }

  Map<String, CompletableFuture<TransactionDescription>> describe(Collection<String> ids) {
    return ByCoordinator.run(
        cluster,
        CoordinatorKind.TRANSACTION,
        "describeTransactions",
        ids,
        timeoutNanos,
        this::askToDescribe);
  }

  private CompletableFuture<Map<String, Outcome<TransactionDescription>>> askToDescribe(
      BrokerInfo coordinator, List<String> ids, long requestNanos) {
    return cluster
        .sendTo(
            coordinator,
            LinkUse.REQUESTS,
            DescribeTransactionsRequest.builder().transactionalIds(ids).build(),
            Short.MAX_VALUE,
            requestNanos)
        .thenApply(
            answer -> {
              Map<String, Outcome<TransactionDescription>> outcomes = new HashMap<>();
              for (DescribeTransactionsResponse.TransactionState each :
                  ((DescribeTransactionsResponse) answer).transactionStates()) {
                MillraceException failure =
                    Answers.failure(
                        each.errorCode(),
                        null,
                        CoordinatorKind.TRANSACTION.name(each.transactionalId()));
                outcomes.put(
                    each.transactionalId(),
                    failure == null
                        ? Outcome.of(description(each, coordinator))
                        : Outcome.failed(failure));
              }
              return outcomes;
            });
  }

  private static TransactionDescription description(
      DescribeTransactionsResponse.TransactionState one, BrokerInfo coordinator) {
    TransactionState state = TransactionState.ofWireName(one.transactionState());
    Set<TopicPartition> partitions = new HashSet<>();
    one.topics()
        .forEach(
            topic ->
                topic
                    .partitions()
                    .forEach(
                        partition -> partitions.add(new TopicPartition(topic.topic(), partition))));
    return new TransactionDescription(
        one.transactionalId(),
        state,
        coordinator,
        one.producerId(),
        one.producerEpoch(),
        one.transactionTimeoutMs(),
        state.isOpen() ? one.transactionStartTimeMs() : -1,
        partitions,
        one.clientId(),
        one.clientHost());
  }

  /** Registers a producer with the id, as its next instance would. Does not create new ids. */
  CompletableFuture<Void> abort(String id) {
    return Objects.requireNonNull(describe(List.of(id)).get(id))
        .thenCompose(
            known ->
                Objects.requireNonNull(
                    ByCoordinator.<Void>run(
                            cluster,
                            CoordinatorKind.TRANSACTION,
                            "abortTransaction",
                            List.of(id),
                            timeoutNanos,
                            (coordinator, ids, requestNanos) ->
                                askToAbort(coordinator, known, requestNanos))
                        .get(id)));
  }

  private CompletableFuture<Map<String, Outcome<Void>>> askToAbort(
      BrokerInfo coordinator, TransactionDescription known, long requestNanos) {
    InitProducerIdRequest request =
        InitProducerIdRequest.builder()
            .transactionalId(known.transactionalId())
            .transactionTimeoutMs((int) known.timeoutMillis())
            .build();
    return cluster
        .sendTo(coordinator, LinkUse.REQUESTS, request, Short.MAX_VALUE, requestNanos)
        .thenApply(
            answer ->
                Map.of(
                    known.transactionalId(),
                    new Outcome<>(
                        null,
                        Answers.failure(
                            ((InitProducerIdResponse) answer).errorCode(),
                            null,
                            "abort the transaction of '" + known.transactionalId() + "'"))));
  }
}

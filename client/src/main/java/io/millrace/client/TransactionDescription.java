package io.millrace.client;

import java.util.Set;

/**
 * A transactional id and its last transaction.
 *
 * @param timeoutMillis how long a transaction can be open
 * @param startMillis when the open transaction began, in milliseconds since the Unix epoch; -1 if
 *     none is open
 * @param partitions of the open transaction. While it is being committed or aborted, those that
 *     have no marker yet
 * @param clientId the client id of the producer; empty if unknown, as always with Apache Kafka
 * @param clientHost the address of the producer; empty if unknown
 */
public record TransactionDescription(
    String transactionalId,
    TransactionState state,
    BrokerInfo coordinator,
    long producerId,
    int producerEpoch,
    long timeoutMillis,
    long startMillis,
    Set<TopicPartition> partitions,
    String clientId,
    String clientHost) {

  public TransactionDescription {
    partitions = Set.copyOf(partitions);
  }
}

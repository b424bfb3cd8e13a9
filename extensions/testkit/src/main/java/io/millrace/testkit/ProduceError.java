package io.millrace.testkit;

/** Errors that a test can give to producers, under their names in Kafka's protocol. */
public enum ProduceError {
  /** Producers retry. */
  NOT_ENOUGH_REPLICAS,
  /** Producers look for the leader and retry. */
  NOT_LEADER_OR_FOLLOWER,
  /** Producers retry. */
  REQUEST_TIMED_OUT,
  /** Producers retry. */
  KAFKA_STORAGE_ERROR,
  /** The send fails. */
  INVALID_RECORD,
  /** The send fails, unless the producer can split the batch. */
  MESSAGE_TOO_LARGE,
  /** The send fails. */
  TOPIC_AUTHORIZATION_FAILED,
  /** The send fails. */
  UNKNOWN_SERVER_ERROR
}

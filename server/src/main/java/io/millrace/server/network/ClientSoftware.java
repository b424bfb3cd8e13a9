package io.millrace.server.network;

import io.millrace.protocol.ErrorCode;
import io.millrace.replication.ConsumerFetch.Ending;

/**
 * What a client library does differently from others, by its name in ApiVersions (KIP-511). All
 * behaviour of the broker that depends on that name is decided here.
 */
public enum ClientSoftware {
  APACHE_JAVA,
  MILLRACE,
  /** Includes Confluent's clients for Python, Go and .NET. */
  LIBRDKAFKA,
  SARAMA,
  FRANZ_GO,
  /** A client that has sent no name, such as kafkajs. */
  UNNAMED,
  OTHER;

  public static ClientSoftware named(String name) {
    return switch (name) {
      case "apache-kafka-java" -> APACHE_JAVA;
      case "millrace" -> MILLRACE;
      case "librdkafka", "confluent-kafka-python", "confluent-kafka-go", "confluent-kafka-dotnet" ->
          LIBRDKAFKA;
      case "sarama" -> SARAMA;
      case "kgo" -> FRANZ_GO;
      case "" -> UNNAMED;
      default -> OTHER;
    };
  }

  /**
   * How long the answer to a heartbeat of a classic group may be held; 0 for not at all. Only
   * clients that send heartbeats in the background tolerate that. kafkajs waits for the answer
   * while it processes records, and kafka-python while it holds a lock.
   */
  public int heartbeatPatienceMs() {
    return switch (this) {
      // It sends a heartbeat every 3 s without waiting, so one is always pending.
      case APACHE_JAVA -> 3_500;
      // Less than its interval of 3 s, because it sends no heartbeat while it waits.
      case LIBRDKAFKA -> 2_900;
      default -> 0;
    };
  }

  /**
   * Whether it is known to reconnect for its next heartbeat while the application is busy. kafkajs
   * and kafka-python 2.0 reconnect only when the application returns to them.
   */
  public boolean reconnectsForHeartbeats() {
    return this == APACHE_JAVA || this == MILLRACE || this == LIBRDKAFKA;
  }

  /** Whether it is known to reconnect and go on fetching while the application is busy. */
  public boolean reconnectsForFetches() {
    return this == LIBRDKAFKA;
  }

  /**
   * Whether the client's timeout for a heartbeat is known not to depend on the interval. librdkafka
   * drops its connection if an answer takes longer than the interval, and programs that wrap
   * librdkafka can have any name.
   */
  public boolean toleratesShortHeartbeatIntervals() {
    return this == APACHE_JAVA || this == MILLRACE || this == FRANZ_GO;
  }

  /** Whether it can give back messages of a queue that no handler has seen. */
  public boolean givesBackUntried() {
    return this == MILLRACE;
  }

  /** Whether a retriable error makes it send the next heartbeat after {@code retry.backoff.ms}. */
  public boolean retriesHeartbeatsEarly() {
    return this == APACHE_JAVA;
  }

  /** Most clients retry the offset commits of a member, but not those of their admin API. */
  public boolean retriesCommits(boolean asMember) {
    return switch (this) {
      case APACHE_JAVA, MILLRACE -> true;
      case SARAMA, UNNAMED -> false;
      default -> asMember;
    };
  }

  /**
   * Kafka reports no start offset for a share partition until a record has been acknowledged.
   * Millrace's commands need it to reset or delete such a partition.
   */
  public boolean expectsOffsetsOfUnreadQueues() {
    return this == MILLRACE;
  }

  /**
   * Other clients are not told about these keys, so that none can fail on one that it does not
   * know.
   */
  public boolean knowsPrivateApis() {
    return this == MILLRACE;
  }

  /**
   * Whether a Metadata response may report an error for a topic id. Such an entry has no name, and
   * makes Apache's consumer stop updating its metadata for good. Without the entry, that consumer
   * asks again, and Apache's admin client reports an unknown id, as it does for any such error.
   */
  public boolean toleratesTopicsWithoutName() {
    return this != APACHE_JAVA;
  }

  /**
   * How a log ends for it if the last offset has no record. A client that may not know control
   * records would show a placeholder to the application, so it gets one only where a marker was.
   */
  public Ending ending(short fetchVersion, boolean hasAskedForVersions, boolean wasMarker) {
    if (this == APACHE_JAVA || this == MILLRACE) {
      return Ending.STORED; // links compare these batches with their copies
    }
    // The positions of librdkafka and kafkajs move only with records, and aiokafka fails at an
    // empty marker.
    if (this == LIBRDKAFKA || (this == UNNAMED && fetchVersion >= 11) || wasMarker) {
      return Ending.PLACEHOLDER;
    }
    // kafka-python asks only on its first connection. Release 2.0, which uses version 4, fails at a
    // lone empty batch. Later ones need it to reach the end.
    if (!hasAskedForVersions) {
      return fetchVersion >= 5 ? Ending.STORED : Ending.STORED_UNLESS_ALONE;
    }
    // kafka-go uses versions 5 and 10, and goes back to offset 1 after a lone empty batch.
    return this == UNNAMED && fetchVersion >= 5 ? Ending.NOTHING : Ending.STORED;
  }

  /** kafkajs abandons its producer if the coordinator of its transaction is not ready. */
  public boolean retriesTransactionRequests() {
    return this != UNNAMED;
  }

  /**
   * The JoinGroup error that makes it give up all its partitions. franz-go keeps them after
   * UNKNOWN_MEMBER_ID, and Apache's client fails after ILLEGAL_GENERATION.
   */
  public ErrorCode partitionsLostError() {
    return this == FRANZ_GO ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.UNKNOWN_MEMBER_ID;
  }
}

package io.millrace.client;

import io.millrace.protocol.TopicNames;
import java.time.Duration;

/** The checked settings of a {@link Queue}. {@link QueueBuilder} describes them. */
public record QueueConfig(
    ClientConfig client,
    String topic,
    String groupId,
    int concurrency,
    int prefetch,
    Duration maxRenewal,
    String clientRack) {

  /** The default of {@link QueueBuilder#prefetch}: as many messages as suit the handlers' speed. */
  public static final int AUTOMATIC_PREFETCH = -1;

  public QueueConfig {
    String problem = TopicNames.problem(topic);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    if (groupId.isBlank()) {
      throw new IllegalArgumentException("group.id is empty");
    }
    Checks.range("concurrency", concurrency, 1, 1_000);
    Checks.range("prefetch", prefetch, AUTOMATIC_PREFETCH, 10_000);
    maxRenewal = Checks.notNegative("maxRenewal", maxRenewal);
  }
}

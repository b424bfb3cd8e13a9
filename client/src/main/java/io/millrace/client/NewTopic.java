package io.millrace.client;

import java.util.List;
import java.util.Map;

/**
 * A topic to create.
 *
 * @param partitions number of partitions, or {@link #BROKER_DEFAULT}
 * @param replicationFactor number of replicas of each partition, or {@link #BROKER_DEFAULT}
 * @param assignments brokers of each partition, the preferred leader first; empty to let the
 *     cluster choose. If given, both numbers must be {@link #BROKER_DEFAULT}
 * @param configs topic configs, such as {@code retention.ms}
 */
public record NewTopic(
    String name,
    int partitions,
    int replicationFactor,
    Map<Integer, List<Integer>> assignments,
    Map<String, String> configs) {

  /** Use the cluster's default. */
  public static final int BROKER_DEFAULT = -1;

  public NewTopic {
    assignments = Map.copyOf(assignments);
    configs = Map.copyOf(configs);
    if (!assignments.isEmpty()
        && (partitions != BROKER_DEFAULT || replicationFactor != BROKER_DEFAULT)) {
      throw new IllegalArgumentException(
          "topic '" + name + "': use either assignments or numbers of partitions and replicas");
    }
  }

  /** A topic with the cluster's default number of partitions and replicas. */
  public static NewTopic of(String name) {
    return of(name, BROKER_DEFAULT, BROKER_DEFAULT);
  }

  /** A topic with this number of partitions and replicas. */
  public static NewTopic of(String name, int partitions, int replicationFactor) {
    return new NewTopic(name, partitions, replicationFactor, Map.of(), Map.of());
  }

  /** A topic whose replicas are on these brokers. */
  public static NewTopic of(String name, Map<Integer, List<Integer>> assignments) {
    return new NewTopic(name, BROKER_DEFAULT, BROKER_DEFAULT, assignments, Map.of());
  }

  /** The same topic with these configs. */
  public NewTopic withConfigs(Map<String, String> chosen) {
    return new NewTopic(name, partitions, replicationFactor, assignments, chosen);
  }

  /**
   * A topic for a {@link Queue} on Millrace, with delays and priorities enabled. It has one
   * partition, so that priorities are strict. That does not limit the number of receivers.
   */
  public static NewTopic queue(String name) {
    return of(name, 1, BROKER_DEFAULT).withConfigs(Map.of("share.headers.enable", "true"));
  }
}

package io.millrace.client;

import java.util.Objects;

/** A partition of a topic, printed as {@code orders-3}. */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {
  /** A prime near 2^32 divided by the golden ratio. */
  private static final int SPREAD = 0x9E3779B1;

  public TopicPartition {
    if (partition < 0) {
      throw new IllegalArgumentException(
          "partition " + partition + " of topic '" + topic + "' is negative");
    }
  }

  @Override
  public int compareTo(TopicPartition other) {
    int byTopic = topic.compareTo(other.topic);
    return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
  }

  /**
   * The default would give a topic's partitions consecutive codes. Those of several topics overlap,
   * so {@code Map.copyOf} and {@code Set.copyOf} would take quadratic time.
   */
  @Override
  public int hashCode() {
    return (Objects.hashCode(topic) * SPREAD + partition) * SPREAD;
  }

  @Override
  public String toString() {
    return topic + "-" + partition;
  }
}

package io.millrace.client;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the partition of a record that has none. Runs on the producer's event loop, so it must
 * not block. See {@link Partitioners}.
 */
@FunctionalInterface
public interface Partitioner {

  /**
   * Chooses a partition.
   *
   * @param key the serialized key
   * @param partitionCount the number of partitions of the topic, at least 1
   * @return 0 to {@code partitionCount - 1}; {@link #ANY} lets the producer choose. It fills one
   *     batch after another and avoids partitions without a leader. With {@link
   *     ProducerBuilder#rackAware}, it prefers leaders in its rack
   */
  int partition(String topic, byte @Nullable [] key, byte @Nullable [] value, int partitionCount);

  /** Lets the producer choose. */
  int ANY = -1;
}

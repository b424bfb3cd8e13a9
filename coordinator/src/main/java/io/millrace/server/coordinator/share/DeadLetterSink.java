package io.millrace.server.coordinator.share;

import io.millrace.protocol.record.MemoryRecords;
import java.util.concurrent.CompletableFuture;

/** Appends to dead-letter topics. Any thread. */
@FunctionalInterface
public interface DeadLetterSink {
  /**
   * Tries once to append a batch. The future completes when it is committed, or fails with a
   * message for the operator.
   *
   * @param sourcePartition chooses the partition, modulo their number
   */
  CompletableFuture<Void> write(String topic, int sourcePartition, MemoryRecords batch);

  /** Whether a topic refuses records without a key, and removes those without a value. */
  default boolean isCompacted(String topic) {
    return false;
  }
}

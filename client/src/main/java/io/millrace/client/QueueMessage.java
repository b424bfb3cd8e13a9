package io.millrace.client;

import org.jspecify.annotations.Nullable;

/**
 * A message from a {@link Queue}.
 *
 * @param record the message with its headers, timestamp, partition and offset
 * @param deliveryCount how often the group has been given this message; 1 for the first attempt
 */
public record QueueMessage<K, V>(ConsumerRecord<K, V> record, int deliveryCount) {

  /** The record's key; null if it has none. */
  public @Nullable K key() {
    return record.key();
  }

  /** The record's value; null if it has none. */
  public @Nullable V value() {
    return record.value();
  }
}

package io.millrace.client.admin;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.RecordHeader;
import io.millrace.client.TopicDescription;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record of a dead-letter topic, and the record that it stands for (KIP-1191).
 *
 * @param partition of the original
 * @param offset of the original; -1 if that was in an earlier topic with the same name
 */
record DeadLetter(ConsumerRecord<byte[], byte[]> record, int partition, long offset) {
  /** Null unless the record is a dead letter of this topic and group. */
  static @Nullable DeadLetter of(
      ConsumerRecord<byte[], byte[]> record, TopicDescription topic, String groupId) {
    if (!header(record, "group").equals(groupId) || !header(record, "topic").equals(topic.name())) {
      return null;
    }
    String topicId = header(record, "topic.id");
    if (!topicId.isEmpty() && !topicId.equals(topic.topicId().toString())) {
      return new DeadLetter(record, 0, -1); // any partition can advance its cursor past it
    }
    try {
      int partition = Integer.parseInt(header(record, "partition"));
      return partition < 0 || partition >= topic.partitions().size()
          ? null
          : new DeadLetter(record, partition, Long.parseLong(header(record, "offset")));
    } catch (NumberFormatException notFromABroker) {
      return null;
    }
  }

  /** The last value wins: the broker adds its headers after those of the original. */
  private static String header(ConsumerRecord<?, ?> record, String name) {
    String key = "__dlq.errors." + name;
    String value = "";
    for (RecordHeader header : record.headers()) {
      if (header.key().equals(key)) {
        value = Objects.requireNonNullElse(header.text(), "");
      }
    }
    return value;
  }
}

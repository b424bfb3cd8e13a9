package io.millrace.client.admin;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.RecordHeader;
import io.millrace.client.TopicDescription;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.RedriveCursor;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A record of a dead-letter topic, and the record that it stands for (KIP-1191).
 *
 * @param partition of the original
 * @param offset of the original; -1 if that was in an earlier topic with the same name
 */
record DeadLetter(ConsumerRecord<byte[], byte[]> record, int partition, long offset) {
  /** The partition of a cursor that says how many records a link has copied from a topic. */
  private static final int COPIED_FROM = -1;

  /**
   * Null unless the record is a dead letter of this topic and group.
   *
   * @param cursors those of each partition of the queue
   */
  static @Nullable DeadLetter of(
      ConsumerRecord<byte[], byte[]> record,
      TopicDescription topic,
      String groupId,
      IntFunction<List<RedriveCursor>> cursors) {
    if (!header(record, "group").equals(groupId) || !header(record, "topic").equals(topic.name())) {
      return null;
    }
    String topicId = header(record, "topic.id");
    try {
      int partition = Integer.parseInt(header(record, "partition"));
      long offset = Long.parseLong(header(record, "offset"));
      boolean exists = partition >= 0 && partition < topic.partitions().size();
      if (topicId.isEmpty() || topicId.equals(topic.topicId().toString())) {
        return exists ? new DeadLetter(record, partition, offset) : null;
      }
      for (RedriveCursor cursor : exists ? cursors.apply(partition) : List.<RedriveCursor>of()) {
        if (cursor.partitionIndex() == COPIED_FROM && cursor.topicId().toString().equals(topicId)) {
          // After a failover, other messages have the offsets of those that were not copied.
          return new DeadLetter(record, partition, offset < cursor.nextOffset() ? offset : -1);
        }
      }
      return new DeadLetter(record, 0, -1); // any partition can advance its cursor past it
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

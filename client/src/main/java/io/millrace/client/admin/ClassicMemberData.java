package io.millrace.client.admin;

import io.millrace.client.TopicPartition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads the data that members of classic consumer groups exchange. Brokers do not interpret these
 * bytes, and any client may have written them. Invalid data is treated as empty. Pure.
 *
 * <pre>
 *   subscription: version int16, topics [string], user data, then fields of no interest here
 *   assignment:   version int16, [topic string, partitions [int32]], user data
 * </pre>
 */
final class ClassicMemberData {

  private ClassicMemberData() {}

  /** The topics of a subscription. */
  static List<String> topics(ByteBuffer subscription) {
    return readTopics(subscription.slice());
  }

  /** Reads a subscription up to its user data. */
  static List<String> readTopics(ByteBuffer in) {
    List<String> topics = new ArrayList<>();
    try {
      if (in.getShort() < 0) {
        return List.of();
      }
      for (int left = count(in, Short.BYTES); left > 0; left--) {
        topics.add(string(in));
      }
      return topics;
    } catch (BufferUnderflowException notASubscription) {
      return List.of();
    }
  }

  /** The partitions of an assignment. */
  static Set<TopicPartition> partitions(ByteBuffer assignment) {
    return readPartitions(assignment.slice());
  }

  /** Reads an assignment up to its user data. */
  static Set<TopicPartition> readPartitions(ByteBuffer in) {
    Set<TopicPartition> partitions = new HashSet<>();
    try {
      if (in.getShort() < 0) {
        return Set.of();
      }
      for (int topics = count(in, Short.BYTES + Integer.BYTES); topics > 0; topics--) {
        String topic = string(in);
        for (int left = count(in, Integer.BYTES); left > 0; left--) {
          int partition = in.getInt();
          if (topic.isEmpty() || partition < 0) {
            return Set.of();
          }
          partitions.add(new TopicPartition(topic, partition));
        }
      }
      return partitions;
    } catch (BufferUnderflowException notAnAssignment) {
      return Set.of();
    }
  }

  /** The length of an array, if its elements fit into the remaining bytes. */
  static int count(ByteBuffer in, int leastBytesEach) {
    int count = in.getInt();
    if (count < 0 || (long) count * leastBytesEach > in.remaining()) {
      throw new BufferUnderflowException();
    }
    return count;
  }

  static String string(ByteBuffer in) {
    int length = in.getShort();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}

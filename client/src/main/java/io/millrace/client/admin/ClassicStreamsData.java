package io.millrace.client.admin;

import io.millrace.client.StreamsDescription.StreamThread;
import io.millrace.client.TopicPartition;
import io.millrace.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.millrace.protocol.message.DescribeGroupsResponse.DescribedGroupMember;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Reads the user data that Kafka Streams adds to {@link ClassicMemberData}. A thread whose data is
 * invalid or has an unknown version is shown without tasks. Pure.
 *
 * <pre>
 *   both:         version int32, highest supported version int32
 *   subscription: process id uuid, ...
 *   assignment:   active [task], standby [task, [topic string, partition int32]], ...
 *   task:         subtopology int32, partition int32, from version 10: topology name [char]
 * </pre>
 */
final class ClassicStreamsData {
  private static final String ASSIGNOR = "stream";
  private static final String THREAD = "-StreamThread-";
  private static final int OLDEST_VERSION = 3;
  private static final int FIRST_WITH_NAMES = 10;
  private static final int NEWEST_VERSION = 11;

  private ClassicStreamsData() {}

  /**
   * The members that are stream threads. During a rebalance, the group has no assignor or member
   * data, so they are recognized by their client ids.
   */
  static List<StreamThread> threads(DescribedGroup group) {
    return group.members().stream()
        .filter(
            member -> group.protocolData().equals(ASSIGNOR) || member.clientId().contains(THREAD))
        .map(ClassicStreamsData::thread)
        .toList();
  }

  private static StreamThread thread(DescribedGroupMember member) {
    try {
      ByteBuffer in = member.memberAssignment().slice();
      Set<TopicPartition> partitions = new TreeSet<>(ClassicMemberData.readPartitions(in));
      int version = version(in);
      if (in.getInt() != partitions.size()) {
        throw new IllegalArgumentException("expected the task of each partition");
      }
      Map<String, Set<TopicPartition>> active = new HashMap<>();
      for (TopicPartition partition : partitions) {
        active.computeIfAbsent(task(in, version), task -> new TreeSet<>()).add(partition);
      }
      return new StreamThread(
          processId(member), member.clientId(), member.clientHost(), active, standby(in, version));
    } catch (BufferUnderflowException | IllegalArgumentException unreadable) {
      String instance = member.clientId().split(THREAD, -1)[0];
      return new StreamThread(instance, member.clientId(), member.clientHost(), Map.of(), Set.of());
    }
  }

  private static String processId(DescribedGroupMember member) {
    ByteBuffer in = member.memberMetadata().slice();
    ClassicMemberData.readTopics(in);
    version(in);
    return new UUID(in.getLong(), in.getLong()).toString();
  }

  private static Set<String> standby(ByteBuffer in, int version) {
    Set<String> tasks = new HashSet<>();
    for (int left = ClassicMemberData.count(in, Long.BYTES); left > 0; left--) {
      tasks.add(task(in, version));
      for (int inputs = ClassicMemberData.count(in, Integer.BYTES); inputs > 0; inputs--) {
        ClassicMemberData.string(in);
        in.getInt();
      }
    }
    return tasks;
  }

  /** Reads the length of the user data and its two versions. */
  private static int version(ByteBuffer in) {
    ClassicMemberData.count(in, 1);
    int version = in.getInt();
    in.getInt();
    if (version < OLDEST_VERSION || version > NEWEST_VERSION) {
      throw new IllegalArgumentException("unknown version " + version);
    }
    return version;
  }

  private static String task(ByteBuffer in, int version) {
    String task = in.getInt() + "_" + in.getInt();
    if (version >= FIRST_WITH_NAMES) {
      int chars = ClassicMemberData.count(in, Character.BYTES);
      in.position(in.position() + chars * Character.BYTES);
    }
    return task;
  }
}

package io.millrace.client.cluster;

import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;

/**
 * The metadata of a topic.
 *
 * @param error why it cannot be used, or NONE
 * @param partitions by number, without gaps
 */
public record TopicView(
    String name, Uuid id, boolean internal, ErrorCode error, List<PartitionView> partitions) {

  /** No leader is known. */
  public static final int NO_LEADER = -1;

  public TopicView {
    partitions = List.copyOf(partitions);
  }

  /** The leader of a partition. */
  public record PartitionView(
      int partition,
      ErrorCode error,
      int leader,
      int leaderEpoch,
      List<Integer> replicas,
      List<Integer> inSync,
      List<Integer> offline) {

    public PartitionView {
      replicas = List.copyOf(replicas);
      inSync = List.copyOf(inSync);
      offline = List.copyOf(offline);
    }
  }

  public int partitionCount() {
    return partitions.size();
  }

  public boolean isUsable() {
    return error == ErrorCode.NONE && !partitions.isEmpty();
  }

  /**
   * This metadata, but with the leaders of the earlier one where their epoch is higher, and with
   * its additional partitions. Brokers learn of changes at different times.
   */
  TopicView mergedOver(TopicView earlier) {
    if (!isUsable() || !earlier.isUsable() || !id.equals(earlier.id)) {
      return this;
    }
    List<PartitionView> merged = new ArrayList<>(partitions.size());
    for (PartitionView now : partitions) {
      boolean isBehind =
          now.partition() < earlier.partitionCount()
              && earlier.partitions.get(now.partition()).leaderEpoch() > now.leaderEpoch();
      merged.add(isBehind ? earlier.partitions.get(now.partition()) : now);
    }
    merged.addAll(earlier.partitions.stream().skip(partitions.size()).toList());
    return new TopicView(name, id, internal, error, merged);
  }
}

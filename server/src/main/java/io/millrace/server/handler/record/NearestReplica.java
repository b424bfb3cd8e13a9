package io.millrace.server.handler.record;

import io.millrace.metadata.image.PartitionImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.server.handler.ClusterView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the replica from which a consumer with {@code client.rack} reads (KIP-392): an in-sync
 * one in its rack, if the leader is in another. Pure.
 */
final class NearestReplica {
  /** The consumer stays with the leader. */
  static final int NONE = -1;

  private NearestReplica() {}

  static int of(ClusterView view, PartitionImage partition, String rack) {
    if (rack.isEmpty() || isIn(view, partition.leader(), rack)) {
      return NONE;
    }
    List<Integer> near = partition.isr().stream().filter(id -> isIn(view, id, rack)).toList();
    // Spreads the partitions of a topic over the brokers of a rack.
    return near.isEmpty() ? NONE : near.get(partition.partition() % near.size());
  }

  /**
   * The leader, if the error says that this broker cannot serve as a follower. Older versions of
   * librdkafka stay with a follower for five minutes despite its errors, unless it names another
   * replica.
   */
  static int afterRefusal(ErrorCode error, @Nullable PartitionImage partition, int nodeId) {
    boolean refused =
        error == ErrorCode.NOT_LEADER_OR_FOLLOWER || error == ErrorCode.KAFKA_STORAGE_ERROR;
    return refused && partition != null && partition.hasLeader() && partition.leader() != nodeId
        ? partition.leader()
        : NONE;
  }

  private static boolean isIn(ClusterView view, int broker, String rack) {
    ClusterView.@Nullable Reachable found = view.broker(broker);
    return found != null
        && found.broker().isActive()
        && Objects.equals(found.broker().rack(), rack);
  }
}

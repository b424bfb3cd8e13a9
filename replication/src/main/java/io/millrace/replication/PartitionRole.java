package io.millrace.replication;

import io.millrace.protocol.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The role of a replica in one leader epoch. Created when the epoch begins and closed when the next
 * one begins. Epoch and leader are fixed, so any thread may read them.
 */
sealed interface PartitionRole permits LeaderPartition, FollowerPartition, IdlePartition {

  int leaderEpoch();

  /** The leader, -1 for none. */
  int leaderId();

  /** Any thread. */
  RoleSnapshot snapshot();

  /** Ends the role and answers waiting requests. Append loop. */
  void close(String reason);

  /** The leader's role, when this is it. */
  default @Nullable LeaderPartition asLeader() {
    return null;
  }

  /** Checks the epoch in a request; -1 for none. */
  default ErrorCode checkEpoch(int currentLeaderEpoch) {
    if (currentLeaderEpoch >= 0 && currentLeaderEpoch < leaderEpoch()) {
      return ErrorCode.FENCED_LEADER_EPOCH;
    }
    if (currentLeaderEpoch > leaderEpoch()) {
      return ErrorCode.UNKNOWN_LEADER_EPOCH;
    }
    return ErrorCode.NONE;
  }
}

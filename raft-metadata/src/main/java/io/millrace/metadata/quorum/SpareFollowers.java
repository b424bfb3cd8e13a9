package io.millrace.metadata.quorum;

import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Finds the followers that can lag a little without delaying a commit or an election. A wrong
 * answer only costs time. Thread-safe.
 */
final class SpareFollowers {
  private final NavigableMap<Integer, Long> flushedByNode = new ConcurrentSkipListMap<>();

  /**
   * Notes that a follower has flushed an entry, before the leader counts it.
   *
   * @return whether the follower is spare: the entry is already committed, and a follower with a
   *     lower id has it. {@link LeaderWatch} starts elections in the order of the ids, and the
   *     first candidate could not win with a shorter log
   */
  boolean flushed(int nodeId, long index, long commitIndex) {
    flushedByNode.put(nodeId, index);
    return index <= commitIndex
        && flushedByNode.headMap(nodeId).values().stream().anyMatch(other -> other >= index);
  }
}

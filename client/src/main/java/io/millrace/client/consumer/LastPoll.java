package io.millrace.client.consumer;

import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Where the records of the last poll begin, as long as the application may be working on them.
 * Guarded by the consumer's lock.
 */
final class LastPoll {
  private final Map<PartitionCursor, Long> firstOffsets = new HashMap<>();
  private final Map<TopicPartition, OffsetAndMetadata> commits = new ConcurrentHashMap<>();
  private volatile @Nullable Thread poller;

  void begin() {
    firstOffsets.clear();
    commits.clear();
    poller = Thread.currentThread();
  }

  void add(PartitionCursor cursor, long firstOffset) {
    firstOffsets.put(cursor, firstOffset);
  }

  /** The application commits these offsets, so it has finished what is before them. Any thread. */
  void finishedUpTo(Map<TopicPartition, OffsetAndMetadata> offsets) {
    commits.putAll(offsets);
  }

  /** The application reads in another way. */
  void forget() {
    poller = null;
  }

  /**
   * Moves back before the uncommitted records if their thread was interrupted, or is not the one
   * that closes.
   */
  void rewindIfUnfinished(Assignment assignment) {
    Thread thread = poller;
    if (thread != null
        && (thread.isInterrupted() || (thread != Thread.currentThread() && thread.isAlive()))) {
      for (PartitionCursor cursor : List.copyOf(assignment.cursors())) {
        Long first = firstOffsets.get(cursor);
        if (first == null) {
          continue;
        }
        OffsetAndMetadata commit = commits.get(cursor.partition);
        if (commit == null || commit.offset() < first) {
          assignment.rewind(cursor, new OffsetAndMetadata(first));
        } else if (commit.offset() < cursor.position) {
          assignment.rewind(cursor, commit);
        }
      }
    }
  }
}

package io.millrace.client.consumer;

import io.millrace.client.OffsetAndMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where the records of the last poll begin, as long as the application may be working on them.
 * Guarded by the consumer's lock.
 */
final class LastPoll {
  private final Map<PartitionCursor, Long> firstOffsets = new HashMap<>();
  private volatile @Nullable Thread poller;

  void begin() {
    firstOffsets.clear();
    poller = Thread.currentThread();
  }

  void add(PartitionCursor cursor, long firstOffset) {
    firstOffsets.put(cursor, firstOffset);
  }

  /** The application has committed, or reads in another way. Any thread. */
  void forget() {
    poller = null;
  }

  /**
   * Moves back before the records if their thread was interrupted, or is not the one that closes.
   */
  void rewindIfUnfinished(Assignment assignment) {
    Thread thread = poller;
    if (thread != null
        && (thread.isInterrupted() || (thread != Thread.currentThread() && thread.isAlive()))) {
      for (PartitionCursor cursor : List.copyOf(assignment.cursors())) {
        Long first = firstOffsets.get(cursor);
        if (first != null) {
          assignment.rewind(cursor, new OffsetAndMetadata(first));
        }
      }
    }
  }
}

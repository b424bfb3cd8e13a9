package io.millrace.log.tail;

import io.millrace.concurrent.ConfinedTo;
import java.io.IOException;
import java.util.ArrayDeque;

/**
 * The memory for the tails of all logs in a directory. At the limit, the oldest chunk of any log is
 * evicted; chunks with staged batches are skipped.
 */
@ConfinedTo("the append loop")
public final class TailCache {

  private record Held(LogTail owner, TailChunk chunk) {}

  private final long maxBytes;
  private final ArrayDeque<Held> oldestFirst = new ArrayDeque<>();
  private long bytes;

  public TailCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(LogTail owner, TailChunk chunk) {
    oldestFirst.addLast(new Held(owner, chunk));
    bytes += chunk.capacity();
  }

  /** Evicts chunks until the cache is within its limit. Called when nothing is staged. */
  public void trim() throws IOException {
    for (int looked = oldestFirst.size(); looked > 0 && bytes > maxBytes; looked--) {
      Held held = oldestFirst.removeFirst();
      if (held.chunk().stagedBytes() > 0) {
        oldestFirst.addLast(held);
      } else if (held.owner().letGo(held.chunk())) {
        bytes -= held.chunk().capacity();
      }
    }
  }

  /** Takes note that a log dropped a chunk by itself. */
  void removed(TailChunk chunk) {
    if (oldestFirst.removeIf(held -> held.chunk() == chunk)) {
      bytes -= chunk.capacity();
    }
  }
}

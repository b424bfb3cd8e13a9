package io.millrace.server.network;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for requests of a node, counted in bytes or in partitions. At the limit,
 * connections stop reading. They continue when a quarter is free again, so that they do not wake up
 * for each finished request. Any thread.
 */
final class MemoryBudget {
  private final long limit;
  private final AtomicLong used = new AtomicLong();
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  MemoryBudget(long limit) {
    this.limit = limit;
  }

  /** Counts bytes that have already arrived. Can exceed the limit by one request per connection. */
  void take(long bytes) {
    used.addAndGet(bytes);
  }

  boolean isExhausted() {
    return used.get() >= limit;
  }

  boolean isHalfUsedWith(long more) {
    return used.get() + more >= limit / 2;
  }

  /** Whether a connection waits for memory. */
  boolean isAwaited() {
    return !waiting.isEmpty();
  }

  long used() {
    return used.get();
  }

  void giveBack(long bytes) {
    if (used.addAndGet(-bytes) <= limit - limit / 4 && !waiting.isEmpty()) {
      wakeAll();
    }
  }

  /** Runs the task when there is memory; at once and on this thread if there already is. */
  void whenRoom(Runnable task) {
    waiting.add(task);
    if (!isExhausted()) {
      wakeAll();
    }
  }

  private void wakeAll() {
    Runnable task = waiting.poll();
    while (task != null) {
      task.run();
      task = waiting.poll();
    }
  }
}

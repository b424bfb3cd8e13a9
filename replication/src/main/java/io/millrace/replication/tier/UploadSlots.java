package io.millrace.replication.tier;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Limits how many partitions of a log directory use the store at once, which also bounds their
 * memory. The others wait for their turn. Thread-safe.
 */
final class UploadSlots {
  private static final int SLOTS = 8;

  private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
  private final Executor threads;
  private int used;

  UploadSlots(Executor threads) {
    this.threads = threads;
  }

  /** The threads on which uploads read from this directory's disk. */
  Executor threads() {
    return threads;
  }

  /** Starts the work on an executor when a slot is free, and holds the slot until it completes. */
  <T> CompletableFuture<T> run(Executor executor, Supplier<CompletableFuture<T>> work) {
    return acquire()
        .thenComposeAsync(slot -> work.get(), executor)
        .whenComplete((result, failure) -> release());
  }

  private synchronized CompletableFuture<Void> acquire() {
    if (used < SLOTS) {
      used++;
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> turn = new CompletableFuture<>();
    waiting.add(turn);
    return turn;
  }

  private void release() {
    CompletableFuture<Void> next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        used--;
        return;
      }
    }
    next.complete(null);
  }
}

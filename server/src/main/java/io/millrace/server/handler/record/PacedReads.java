package io.millrace.server.handler.record;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * The blocking reads of one request. Only a few at a time are passed to the readers of each disk,
 * so a request for many partitions neither fills their queue nor holds up other clients.
 *
 * <p>Call the methods on the connection's loop.
 */
final class PacedReads {
  private record Read(Runnable work, Consumer<Throwable> onFailure) {}

  private final Map<Executor, Queue<Read>> byReaders = new LinkedHashMap<>();

  /**
   * Adds a read. Call this before {@link #start}.
   *
   * @param onFailure gets what the work throws, or the rejection by the readers
   */
  void add(Executor readers, Runnable work, Consumer<Throwable> onFailure) {
    byReaders
        .computeIfAbsent(readers, first -> new ConcurrentLinkedQueue<>())
        .add(new Read(work, onFailure));
  }

  void start(int atOncePerDisk) {
    byReaders.forEach(
        (readers, reads) -> {
          for (int lanes = Math.min(atOncePerDisk, reads.size()); lanes > 0; lanes--) {
            submitNext(readers, reads);
          }
        });
  }

  /** Drops the reads that have not begun, so that the queue of a hung disk does not keep them. */
  void cancel() {
    byReaders.values().forEach(Queue::clear);
  }

  private static void submitNext(Executor readers, Queue<Read> reads) {
    if (reads.isEmpty()) {
      return;
    }
    try {
      readers.execute(() -> runNext(readers, reads));
    } catch (RejectedExecutionException full) {
      for (Read read = reads.poll(); read != null; read = reads.poll()) {
        read.onFailure().accept(full);
      }
    }
  }

  private static void runNext(Executor readers, Queue<Read> reads) {
    Read read = reads.poll();
    if (read == null) {
      return;
    }
    try {
      read.work().run();
    } catch (RuntimeException | Error e) {
      read.onFailure().accept(e);
    }
    submitNext(readers, reads);
  }
}

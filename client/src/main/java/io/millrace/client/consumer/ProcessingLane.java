package io.millrace.client.consumer;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.RecordHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jctools.queues.SpscArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a partition's records for the handler. The pump fills it, and one task at a time on
 * the executor empties it, which keeps the order. New work only increases a counter; the running
 * task continues until all work is done.
 *
 * <p>After a stop, no more records are started, and {@link #quiet} completes when none is being
 * handled.
 */
final class ProcessingLane<K, V> {

  private static final int RECORDS_PER_TASK = 64;

  final PartitionCursor cursor;
  private final OffsetAndMetadata begin;
  private final SpscArrayQueue<ConsumerRecord<K, V>> queue;
  private final int capacity;
  private final RecordHandler<K, V> handler;
  private final Executor executor;
  private final Runnable roomAgain;
  private final Consumer<Throwable> failed;
  private final AtomicInteger work = new AtomicInteger();
  private final CompletableFuture<Void> quiet = new CompletableFuture<>();
  private volatile @Nullable OffsetAndMetadata
      done; // written by the task, or by the pump while idle
  private volatile boolean stopped;
  private long offered; // used only by the pump
  private final AtomicLong handled = new AtomicLong();

  /**
   * @param begin the position before the first record
   * @param roomAgain called when the queue has space again; any thread
   * @param failed called when the handler has thrown and the lane has stopped
   */
  ProcessingLane(
      PartitionCursor cursor,
      OffsetAndMetadata begin,
      int capacity,
      RecordHandler<K, V> handler,
      Executor executor,
      Runnable roomAgain,
      Consumer<Throwable> failed) {
    this.cursor = cursor;
    this.begin = begin;
    this.capacity = capacity;
    this.queue = new SpscArrayQueue<>(Math.max(2, capacity));
    this.handler = handler;
    this.executor = executor;
    this.roomAgain = roomAgain;
    this.failed = failed;
  }

  /** Whether another record may be offered. Called by the pump. */
  boolean hasRoom() {
    return !stopped && queue.size() < capacity;
  }

  /** Queues a record after {@link #hasRoom}. The pump calls this, and then {@link #start}. */
  void offer(ConsumerRecord<K, V> record) {
    if (isIdle()) {
      comesNext(record);
    }
    if (!queue.offer(record)) {
      throw new IllegalStateException("no room in the lane of " + cursor.partition);
    }
    offered++;
  }

  /** Schedules the task that handles the queued records. Any thread. */
  void start() {
    if (work.getAndIncrement() == 0) {
      try {
        executor.execute(this::run);
      } catch (RejectedExecutionException refused) {
        stopped = true;
        failed.accept(refused);
        quiet.complete(null);
      }
    }
  }

  /** Stops handling further records. Any thread. */
  void stop() {
    stopped = true;
    start();
  }

  boolean isStopped() {
    return stopped;
  }

  /** Completes once it is stopped and nothing is being handled. */
  CompletableFuture<Void> quiet() {
    return quiet;
  }

  /** The offset after the last handled record, with that record's leader epoch. Any thread. */
  OffsetAndMetadata processed() {
    OffsetAndMetadata last = done;
    return last == null ? begin : last;
  }

  /** Whether all offered records have been handled. Called by the pump, or under the lock. */
  boolean isIdle() {
    return handled.get() == offered;
  }

  private void run() {
    int left = RECORDS_PER_TASK;
    while (true) {
      int seen = work.get();
      while (!stopped && left > 0) {
        ConsumerRecord<K, V> record = queue.poll();
        if (record == null) {
          break;
        }
        left--;
        handle(record);
      }
      if (stopped) {
        queue.clear();
        quiet.complete(null);
      } else if (left == 0) {
        again();
        return; // yield to other tasks; the work counter stays positive
      }
      if (work.addAndGet(-seen) == 0) {
        return;
      }
    }
  }

  private void again() {
    try {
      executor.execute(this::run);
    } catch (RejectedExecutionException refused) {
      stopped = true;
      failed.accept(refused);
      quiet.complete(null);
    }
  }

  /** After a reset of the position, the offsets before it no longer count as processed. */
  private void comesNext(@Nullable ConsumerRecord<K, V> record) {
    if (record != null && record.offset() < processed().offset()) {
      done = new OffsetAndMetadata(record.offset());
    }
  }

  private void handle(ConsumerRecord<K, V> record) {
    comesNext(record);
    try {
      handler.handle(record);
    } catch (Throwable broken) { // after any failure, the record counts as unprocessed
      stopped = true;
      failed.accept(broken);
      if (broken instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      return;
    }
    done = new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), "");
    comesNext(queue.peek());
    handled.incrementAndGet();
    int waiting = queue.size();
    if (waiting == 0 || waiting == capacity / 2) {
      roomAgain.run();
    }
  }
}

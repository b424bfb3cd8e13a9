package io.millrace.client.consumer;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.RecordHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.SpscArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a partition's records for the handler. The pump fills it, and one task at a time on
 * the executor empties it, which keeps the order. New work only increases a counter; the running
 * task continues until all work is done.
 *
 * <p>After a stop, no more records are started, and {@link #quiet} completes when none is being
 * handled. That needs no task, so it also works if the executor is busy or has dropped its tasks.
 */
final class ProcessingLane<K, V> {

  private static final int RECORDS_PER_TASK = 64;

  final PartitionCursor cursor;
  private final OffsetAndMetadata begin;
  private final SpscArrayQueue<ConsumerRecord<K, V>> queue;
  private final int capacity;
  private final RecordHandler<K, V> handler;
  private final Executor executor;
  private final Owner owner;
  private final AtomicInteger work = new AtomicInteger();
  private final CompletableFuture<Void> quiet = new CompletableFuture<>();
  private volatile @Nullable OffsetAndMetadata
      done; // written by the task, or by the pump while idle
  private volatile boolean stopped;
  private volatile boolean paused;

  /** Set before {@link #stopped} is read, so either the task or {@link #stop} sees the other. */
  private volatile @Nullable Thread handlingThread;

  private long offered; // used only by the pump
  private boolean isDraining; // used only by the pump
  private final AtomicLong handled = new AtomicLong();
  private long offeredBytes; // used only by the pump
  private final AtomicLong takenBytes = new AtomicLong(); // written only by the task

  /** What the lanes share. Any thread. */
  interface Owner {
    /** Whether no lane may start another record. */
    boolean isStopping();

    /** The queue has space again. */
    void somethingChanged();

    /** A lane no longer waits for a thread. */
    void laneStarted();

    /** The handler has thrown, or the executor has refused a task. */
    void failed(Throwable reason);
  }

  /**
   * @param begin the position before the first record
   */
  ProcessingLane(
      PartitionCursor cursor,
      OffsetAndMetadata begin,
      int capacity,
      RecordHandler<K, V> handler,
      Executor executor,
      Owner owner) {
    this.cursor = cursor;
    this.begin = begin;
    this.capacity = capacity;
    this.queue = new SpscArrayQueue<>(Math.max(2, capacity));
    this.handler = handler;
    this.executor = executor;
    this.owner = owner;
  }

  /** Whether another record may be offered. Called by the pump. */
  boolean hasRoom() {
    isDraining = isDraining && !isIdle();
    return !stopped && !isDraining && queue.size() < capacity;
  }

  /** The size of the records that the handler has not been given yet. Called by the pump. */
  long queuedBytes() {
    return offeredBytes - takenBytes.getAcquire();
  }

  /** Whether only the lack of a thread keeps queued records from the handler. */
  boolean waitsForThread() {
    return handlingThread == null && !paused && !stopped;
  }

  /** Takes no records until the queued ones are handled. Called by the pump. */
  void drain() {
    isDraining = true;
  }

  /** Queues a record after {@link #hasRoom}. The pump calls this, and then {@link #start}. */
  void offer(ConsumerRecord<K, V> record) {
    if (isIdle()) {
      comesNext(record);
    }
    offeredBytes += RecordDecoder.sizeOf(record);
    if (!queue.offer(record)) {
      throw new IllegalStateException("no room in the lane of " + cursor.partition);
    }
    offered++;
  }

  /** Schedules the task that handles the queued records. Any thread. */
  void start() {
    if (work.getAndIncrement() == 0) {
      submit();
    }
  }

  /** Keeps the queued records from the handler. After the pause, {@link #start} must follow. */
  void setPaused(boolean on) {
    paused = on;
  }

  /** Stops handling further records. Under the consumer's lock. */
  void stop() {
    if (!stopped) {
      stopped = true;
      if (handlingThread == null) {
        quiet.complete(null);
      }
    }
  }

  /** Whether this thread is in the handler. */
  boolean isHandlingHere() {
    return handlingThread == Thread.currentThread();
  }

  /** Stops without waiting for the current record, which counts as unprocessed. */
  void abandon() {
    stopped = true;
    quiet.complete(null);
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
      handlingThread = Thread.currentThread();
      owner.laneStarted();
      while (!stopped && !paused && !owner.isStopping() && left > 0) {
        ConsumerRecord<K, V> record = queue.poll();
        if (record == null) {
          break;
        }
        left--;
        takenBytes.setRelease(takenBytes.getPlain() + RecordDecoder.sizeOf(record));
        handle(record);
      }
      handlingThread = null;
      if (stopped) {
        queue.clear();
        quiet.complete(null);
      } else if (left == 0) {
        submit();
        return; // yield to other tasks; the work counter stays positive
      }
      if (work.addAndGet(-seen) == 0) {
        return;
      }
    }
  }

  private void submit() {
    try {
      executor.execute(this::run);
    } catch (RejectedExecutionException refused) {
      owner.failed(refused);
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
      owner.failed(broken);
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
      owner.somethingChanged();
    }
  }
}

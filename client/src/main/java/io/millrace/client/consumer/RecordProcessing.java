package io.millrace.client.consumer;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.Processing;
import io.millrace.client.RecordHandler;
import io.millrace.client.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Moves records into one {@link ProcessingLane} per partition. The pump is a task on the executor.
 * It handles group events and then fills lanes with free space. Partitions with a full lane are not
 * read, and when their prefetched records reach the limit, they are no longer fetched.
 *
 * <p>The pump and {@link Progress} run under the consumer's lock.
 */
final class RecordProcessing<K, V> implements Processing, Progress {

  /**
   * The consumer operations that the processing uses. All run under the lock, which the pump takes.
   */
  interface Host<K, V> {
    void lock();

    void unlock();

    /** Handles group events and takes the fetched records. */
    void attend();

    /** Whether records may be returned now. */
    boolean mayRead();

    Collection<PartitionCursor> cursors();

    /** The next record of a partition. */
    @Nullable ConsumerRecord<K, V> next(PartitionCursor cursor);

    void rewind(PartitionCursor cursor, OffsetAndMetadata to);

    /** Called when the processing has ended, so that the consumer can be read in another way. */
    void ended(RecordProcessing<K, V> former);
  }

  private final Host<K, V> host;
  private final Executor executor;
  private final int queueCapacity;
  private final RecordHandler<K, V> handler;
  private final Map<TopicPartition, ProcessingLane<K, V>> lanes = new HashMap<>();
  private final AtomicInteger work = new AtomicInteger();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean stopping;
  private boolean stopBegun; // under the lock

  RecordProcessing(
      Host<K, V> host, Executor executor, int queueCapacity, RecordHandler<K, V> handler) {
    this.host = host;
    this.executor = executor;
    this.queueCapacity = queueCapacity;
    this.handler = handler;
  }

  /**
   * Schedules the pump, because there may be new records, free space or group events. Any thread.
   */
  void somethingChanged() {
    if (work.getAndIncrement() == 0) {
      try {
        executor.execute(this::run);
      } catch (RejectedExecutionException refused) {
        failed(refused);
        host.lock();
        try {
          beginStop();
        } finally {
          host.unlock();
        }
      }
    }
  }

  private void run() {
    int seen = work.get();
    while (true) {
      pump();
      seen = work.addAndGet(-seen);
      if (seen == 0) {
        return;
      }
    }
  }

  private void pump() {
    Set<ProcessingLane<K, V>> filled = new HashSet<>();
    host.lock();
    try {
      if (stopping || ended.isDone()) {
        beginStop();
        return;
      }
      host.attend();
      fill(filled);
    } catch (RuntimeException | Error unreadable) {
      failed(unreadable);
    } finally {
      host.unlock();
    }
    filled.forEach(ProcessingLane::start);
  }

  private void fill(Set<ProcessingLane<K, V>> filled) {
    if (lanes.size() > host.cursors().size()) {
      Set<PartitionCursor> current = Set.copyOf(host.cursors());
      lanes.values().removeIf(lane -> lane.quiet().isDone() && !current.contains(lane.cursor));
    }
    for (PartitionCursor cursor : List.copyOf(host.cursors())) {
      if (cursor.isOpen() && !cursor.isSettled() && cursor.failure != null) {
        host.next(cursor); // throws the reason why it has no position
      }
      ProcessingLane<K, V> lane = cursor.isOpen() && cursor.isSettled() ? laneOf(cursor) : null;
      while (lane != null && lane.hasRoom() && host.mayRead()) {
        ConsumerRecord<K, V> record = host.next(cursor);
        if (record == null) {
          break;
        }
        lane.offer(record);
        filled.add(lane);
      }
    }
  }

  /**
   * The cursor's lane; null while the lane of an earlier seek or assignment is still handling a
   * record.
   */
  private @Nullable ProcessingLane<K, V> laneOf(PartitionCursor cursor) {
    ProcessingLane<K, V> lane = lanes.get(cursor.partition);
    if (lane != null && lane.cursor == cursor && !lane.isStopped()) {
      return lane;
    }
    if (lane != null) {
      lane.stop();
      if (!lane.quiet().isDone()) {
        lane.quiet().thenRun(this::somethingChanged);
        return null;
      }
    }
    ProcessingLane<K, V> fresh =
        new ProcessingLane<>(
            cursor,
            new OffsetAndMetadata(cursor.position, cursor.leaderEpoch, ""),
            queueCapacity,
            handler,
            executor,
            this::somethingChanged,
            this::failed);
    lanes.put(cursor.partition, fresh);
    return fresh;
  }

  @Override
  public @Nullable OffsetAndMetadata of(PartitionCursor cursor) {
    ProcessingLane<K, V> lane = lanes.get(cursor.partition);
    if (lane == null || lane.cursor != cursor || (lane.isIdle() && !lane.isStopped())) {
      return HANDED_OVER.of(cursor); // also past records that the user never sees
    }
    return lane.processed();
  }

  @Override
  public CompletableFuture<Void> quiesce(Collection<TopicPartition> partitions) {
    List<CompletableFuture<Void>> quiet = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      ProcessingLane<K, V> lane = lanes.get(partition);
      if (lane != null) {
        lane.stop();
        quiet.add(lane.quiet());
      }
    }
    return CompletableFuture.allOf(quiet.toArray(CompletableFuture<?>[]::new));
  }

  /** The handler, the reader or the executor has failed: stops everything. */
  private void failed(Throwable reason) {
    failure.compareAndSet(null, reason);
    stop();
  }

  @Override
  public CompletableFuture<Void> stop() {
    stopping = true;
    somethingChanged();
    return ended();
  }

  @Override
  public CompletableFuture<Void> ended() {
    return ended.copy();
  }

  /** Under the lock. */
  private void beginStop() {
    if (!stopBegun) {
      stopBegun = true;
      quiesce(Set.copyOf(lanes.keySet())).thenRun(this::end);
    }
  }

  /** All handlers have finished. Moves the positions back to the last processed records. */
  private void end() {
    host.lock();
    try {
      if (ended.isDone()) {
        return;
      }
      for (PartitionCursor cursor : List.copyOf(host.cursors())) {
        ProcessingLane<K, V> lane = lanes.get(cursor.partition);
        if (lane != null && lane.cursor == cursor && !lane.isIdle()) {
          host.rewind(cursor, lane.processed());
        }
      }
      host.ended(this);
    } finally {
      host.unlock();
    }
    Throwable reason = failure.get();
    if (reason == null) {
      ended.complete(null);
    } else {
      ended.completeExceptionally(reason);
    }
  }
}

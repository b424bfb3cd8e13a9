package io.millrace.client.consumer;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceException;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.Processing;
import io.millrace.client.RecordHandler;
import io.millrace.client.TopicPartition;
import io.millrace.concurrent.TaskFailures;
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
final class RecordProcessing<K, V> implements Processing, Progress, ProcessingLane.Owner {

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

    /** Whether the partition is still assigned, and no seek has replaced the cursor. */
    boolean isCurrent(PartitionCursor cursor);

    /** The next record of a partition. A failure repeats until it is {@link #reported}. */
    @Nullable ConsumerRecord<K, V> next(PartitionCursor cursor);

    /** The application gets this failure. */
    void reported(MillraceException failure);

    void rewind(PartitionCursor cursor, OffsetAndMetadata to);

    /** Called when the processing has ended, so that the consumer can be read in another way. */
    void ended(RecordProcessing<K, V> former);
  }

  private final Host<K, V> host;
  private final Executor executor;
  private final int queueCapacity;
  private final long queuedBytes;
  private final RecordHandler<K, V> handler;
  private final Map<TopicPartition, ProcessingLane<K, V>> lanes = new HashMap<>();
  private final AtomicInteger work = new AtomicInteger();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean stopping;
  private boolean stopBegun; // under the lock
  private boolean pumping; // under the lock, which the pump releases for the listener

  /** Whether idle lanes get no records until another lane has got a thread. */
  private volatile boolean awaitsThreads;

  /** The pump begins at the cursor where the budget last ran out, so that no partition starves. */
  private int firstCursor; // under the lock

  RecordProcessing(
      Host<K, V> host,
      Executor executor,
      int queueCapacity,
      long queuedBytes,
      RecordHandler<K, V> handler) {
    this.host = host;
    this.executor = executor;
    this.queueCapacity = queueCapacity;
    this.queuedBytes = queuedBytes;
    this.handler = handler;
  }

  /**
   * Schedules the pump, because there may be new records, free space or group events. Any thread.
   */
  @Override
  public void somethingChanged() {
    if (work.getAndIncrement() == 0) {
      try {
        executor.execute(this::run);
      } catch (RejectedExecutionException refused) {
        failed(refused);
      }
    }
  }

  /** Applies a seek, pause, resume or assign to the queued records at once. Under the lock. */
  void cursorsChanged() {
    for (ProcessingLane<K, V> lane : List.copyOf(lanes.values())) {
      if (host.isCurrent(lane.cursor)) {
        lane.setPaused(lane.cursor.paused);
      } else {
        lane.stop();
      }
    }
    somethingChanged();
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
      if (!stopping) {
        pumping = true;
        host.attend();
        fill(filled);
      }
    } catch (RuntimeException | Error unreadable) {
      if (unreadable instanceof MillraceException known) {
        host.reported(known);
      }
      failure.compareAndSet(null, unreadable);
      stopping = true;
    } finally {
      pumping = false;
      host.unlock();
    }
    if (stopping) {
      beginStop();
    } else {
      filled.forEach(ProcessingLane::start);
    }
  }

  private void fill(Set<ProcessingLane<K, V>> filled) {
    if (lanes.size() > host.cursors().size()) {
      Set<PartitionCursor> current = Set.copyOf(host.cursors());
      lanes.values().removeIf(lane -> lane.quiet().isDone() && !current.contains(lane.cursor));
    }
    LaneBudget budget = budget();
    List<PartitionCursor> cursors = List.copyOf(host.cursors());
    int first = firstCursor;
    for (int i = 0; i < cursors.size(); i++) {
      int index = (first + i) % cursors.size();
      if (budget.admitsIdleLanes()) {
        firstCursor = (index + 1) % cursors.size();
      }
      PartitionCursor cursor = cursors.get(index);
      if (cursor.isOpen() && !cursor.isSettled() && cursor.failure != null) {
        host.next(cursor); // throws the reason why it has no position
      }
      ProcessingLane<K, V> lane = cursor.isOpen() && cursor.isSettled() ? laneOf(cursor) : null;
      if (lane != null) {
        fill(lane, budget);
        if (!lane.isIdle()) {
          filled.add(lane);
        }
      }
    }
    awaitsThreads = !budget.admitsIdleLanes();
    // A lane that started during this round has not seen the flag.
    if (awaitsThreads && budget().admitsIdleLanes()) {
      somethingChanged();
    }
  }

  private LaneBudget budget() {
    return new LaneBudget(queuedBytes, host.cursors().size(), lanes.values());
  }

  @Override
  public void laneStarted() {
    if (awaitsThreads) {
      somethingChanged();
    }
  }

  private void fill(ProcessingLane<K, V> lane, LaneBudget budget) {
    try {
      while (lane.hasRoom() && budget.admits(lane) && host.mayRead()) {
        ConsumerRecord<K, V> record = host.next(lane.cursor);
        if (record == null) {
          break;
        }
        budget.add(lane, RecordDecoder.sizeOf(record));
        lane.offer(record);
      }
    } catch (RuntimeException | Error unreadable) {
      if (lane.isIdle()) {
        throw unreadable;
      }
      // The application will seek past the bad record, so the records before it come first. The
      // pump meets the failure again when they are handled.
      lane.drain();
    }
  }

  /**
   * The cursor's lane; null while the lane of an earlier seek or assignment is still handling a
   * record.
   */
  private @Nullable ProcessingLane<K, V> laneOf(PartitionCursor cursor) {
    ProcessingLane<K, V> lane = lanes.get(cursor.partition);
    if (lane != null && lane.cursor == cursor) {
      return lane;
    }
    if (lane != null) {
      lane.stop();
      if (!lane.quiet().isDone()) {
        lane.quiet().thenRun(this::somethingChanged).exceptionally(TaskFailures::reportIfBug);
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
            this);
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

  /** The lane whose handler this thread is in, or null. Under the lock. */
  @Nullable ProcessingLane<K, V> laneOfThisThread() {
    return lanes.values().stream().filter(ProcessingLane::isHandlingHere).findAny().orElse(null);
  }

  @Override
  public boolean isStopping() {
    return stopping;
  }

  @Override
  public void failed(Throwable reason) {
    failure.compareAndSet(null, reason);
    stop();
  }

  @Override
  public CompletableFuture<Void> stop() {
    stopping = true;
    beginStop();
    return ended();
  }

  @Override
  public CompletableFuture<Void> ended() {
    return ended.copy();
  }

  /** Does nothing while the pump runs the rebalance listener; the pump calls this afterwards. */
  private void beginStop() {
    CompletableFuture<Void> quiet;
    host.lock();
    try {
      if (stopBegun || pumping) {
        return;
      }
      stopBegun = true;
      quiet = quiesce(Set.copyOf(lanes.keySet()));
    } finally {
      host.unlock();
    }
    quiet.thenRun(this::end).exceptionally(TaskFailures::reportIfBug);
  }

  /** All handlers have finished. Moves the positions back to the last processed records. */
  private void end() {
    host.lock();
    try {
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

package io.millrace.log.directory;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.EventLoop;
import io.millrace.log.LogDirectory;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Starts the disk reads of consumers in order, at the intervals that {@link ReadPace} sets. Only
 * one of them at a time waits for a reader thread, so other reads overtake this queue. Any thread.
 */
final class ReadQueue {
  /** A long wait is split, because the interval may become shorter meanwhile. */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Executor readers;
  private final EventLoop timers;
  private final Clock clock;
  private final ReadPace pace;

  /** While this queue has reads, exactly one task or timer is on its way to start the first. */
  private final Queue<IntSupplier> waiting = new ArrayDeque<>();

  private long lastStartNanos;

  ReadQueue(Executor readers, EventLoop timers, Clock clock, ReadPace pace) {
    this.readers = readers;
    this.timers = timers;
    this.clock = clock;
    this.pace = pace;
    this.lastStartNanos = clock.monotonicNanos();
  }

  /**
   * @param read returns how many bytes it has read
   * @throws RejectedExecutionException if too many reads wait
   */
  void add(IntSupplier read) {
    boolean isFirst;
    synchronized (this) {
      if (waiting.size() >= LogDirectory.RECOMMENDED_WAITING_READS) {
        throw new RejectedExecutionException(waiting.size() + " reads already wait for the disk");
      }
      isFirst = waiting.isEmpty();
      waiting.add(read);
    }
    if (isFirst) {
      askForReader();
    }
  }

  synchronized int size() {
    return waiting.size();
  }

  private void askForReader() {
    try {
      readers.execute(this::runFirst);
    } catch (RejectedExecutionException busy) {
      timers.schedule(this::askForReader, RETRY_NANOS);
    }
  }

  private void runFirst() {
    long now = clock.monotonicNanos();
    IntSupplier read;
    boolean hasMore;
    synchronized (this) {
      long waitNanos = pace.intervalNanos(now) - Math.max(0, now - lastStartNanos);
      if (waitNanos > 0) {
        timers.schedule(this::askForReader, Math.min(waitNanos, RETRY_NANOS));
        return;
      }
      lastStartNanos = now;
      read = waiting.remove();
      hasMore = !waiting.isEmpty();
    }
    if (hasMore) {
      askForReader();
    }
    int bytes = read.getAsInt();
    pace.noteRead(bytes, clock.monotonicNanos() - now);
  }
}

package io.millrace.log.directory;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.EventLoop;
import io.millrace.log.partition.PacedRead;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Starts the disk reads of consumers in order, at the intervals that {@link ReadPace} sets. Only
 * one of them at a time waits for a reader thread, so other reads overtake this queue. Any thread.
 */
final class ReadQueue {
  static final int CAPACITY = 16_384;

  /** A long wait is split, because the interval may become shorter meanwhile. */
  private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Executor readers;
  private final EventLoop timers;
  private final Clock clock;
  private final ReadPace pace;

  /** While this queue has reads, exactly one task or timer is on its way to start the first. */
  private final Queue<PacedRead> waiting = new ArrayDeque<>();

  private long lastStartNanos;

  ReadQueue(Executor readers, EventLoop timers, Clock clock, ReadPace pace) {
    this.readers = readers;
    this.timers = timers;
    this.clock = clock;
    this.pace = pace;
    this.lastStartNanos = clock.monotonicNanos();
  }

  void add(PacedRead read) {
    int ahead;
    synchronized (this) {
      ahead = waiting.size();
      if (ahead < CAPACITY) {
        waiting.add(read);
      }
    }
    if (ahead == 0) {
      askForReader(0);
    } else if (ahead == CAPACITY) {
      read.refuse(new RejectedExecutionException(CAPACITY + " reads already wait for the disk"));
    }
  }

  synchronized int size() {
    return waiting.size();
  }

  private void askForReader(long afterNanos) {
    try {
      if (afterNanos > 0) {
        timers.schedule(() -> askForReader(0), Math.min(afterNanos, MAX_WAIT_NANOS));
      } else {
        readers.execute(this::runFirst);
      }
    } catch (RejectedExecutionException overloaded) {
      takeAll().forEach(read -> read.refuse(overloaded));
    }
  }

  private synchronized List<PacedRead> takeAll() {
    List<PacedRead> all = List.copyOf(waiting);
    waiting.clear();
    return all;
  }

  private void runFirst() {
    long now = clock.monotonicNanos();
    PacedRead due = null;
    long waitNanos;
    boolean hasMore;
    synchronized (this) {
      while (!waiting.isEmpty() && waiting.element().isObsolete()) {
        waiting.remove();
      }
      waitNanos = pace.intervalNanos(now) - Math.max(0, now - lastStartNanos);
      if (waitNanos <= 0 && !waiting.isEmpty()) {
        due = waiting.remove();
        lastStartNanos = now;
      }
      hasMore = !waiting.isEmpty();
    }
    if (hasMore) {
      askForReader(waitNanos);
    }
    if (due != null) {
      int bytes = due.run();
      pace.noteRead(bytes, clock.monotonicNanos() - now);
    }
  }
}

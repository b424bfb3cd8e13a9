package io.millrace.client.consumer;

import io.millrace.client.cluster.ClientRuntime;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Does the group's work on a thread of the consumer while the application's executor is too busy
 * for it. The executor comes first, because applications with a single thread count on that thread
 * for their rebalance listener. Any thread.
 */
final class SpareThread {
  private static final long NOT_WAITING = Long.MIN_VALUE;

  private final ClientRuntime runtime;
  private final Executor thread;
  private final long patienceNanos;
  private final AtomicLong waitingSince = new AtomicLong(NOT_WAITING);
  private final AtomicBoolean isWatching = new AtomicBoolean();
  private final AtomicBoolean isQueued = new AtomicBoolean();
  private volatile Runnable work = () -> {};

  SpareThread(ClientRuntime runtime, Executor thread, long patienceNanos) {
    this.runtime = runtime;
    this.thread = thread;
    this.patienceNanos = patienceNanos;
  }

  /**
   * Sets the task that serves the consumer group while the application's executor is late. Call it
   * when {@code process} or a publisher starts. The task may run beside those of the executor.
   */
  void standBy(Runnable newWork) {
    work = newWork;
    served();
  }

  /**
   * Notes that the group has work for the executor. The spare thread does that work unless {@link
   * #served} is called in time. While the executor stays late, further work goes to the spare
   * thread at once.
   */
  void expect() {
    waitingSince.compareAndSet(NOT_WAITING, runtime.clock().monotonicNanos());
    if (!isWatching.getAndSet(true)) {
      runtime.cluster().runOnLoop(this::watch);
    }
  }

  /** The executor is about to do all work that waits. */
  void served() {
    if (waitingSince.get() != NOT_WAITING) {
      waitingSince.set(NOT_WAITING);
    }
  }

  private void watch() {
    isWatching.set(false);
    long since = waitingSince.get();
    if (since == NOT_WAITING) {
      return;
    }
    long left = since + patienceNanos - runtime.clock().monotonicNanos();
    if (left > 0) {
      if (!isWatching.getAndSet(true)) {
        runtime.loop().schedule(this::watch, left);
      }
    } else if (!isQueued.getAndSet(true)) {
      thread.execute(
          () -> {
            isQueued.set(false);
            work.run();
          });
    }
  }
}

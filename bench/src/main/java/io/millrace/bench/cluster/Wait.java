package io.millrace.bench.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

/** Polls a cluster until it reaches a state. */
public final class Wait {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final long POLL_MILLIS = 50;

  private Wait() {}

  /** A call to the cluster that fails counts as "not yet". */
  public static void until(String what, Callable<Boolean> condition) throws Exception {
    until(what, POLL_MILLIS, condition);
  }

  public static void until(String what, long pollMillis, Callable<Boolean> condition)
      throws Exception {
    until(what, pollMillis, LIMIT, condition);
  }

  public static void until(
      String what, long pollMillis, Duration limit, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + limit.toNanos();
    ExecutionException last = null;
    while (System.nanoTime() - deadline < 0) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (ExecutionException e) {
        last = e;
      }
      Thread.sleep(pollMillis);
    }
    throw new IllegalStateException("waited " + limit.toMinutes() + " minutes for " + what, last);
  }
}

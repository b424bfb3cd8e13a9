package io.millrace.bench.growth;

import io.millrace.bench.cluster.Distribution;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs a load on its own thread. The load pauses after each step, so on a busy machine it slows
 * down instead of piling up requests.
 */
final class PacedLoad implements AutoCloseable {
  private static final Duration LAST_CHECK_LIMIT = Duration.ofMinutes(2);
  private static final Duration END_LIMIT = Duration.ofMinutes(15);

  /** Longer than the clients' timeouts, after which they try again. */
  private static final Duration MAX_STALL = Duration.ofMinutes(3);

  /** A few timeouts are normal on a busy machine, but a load that mostly fails proves nothing. */
  private static final double MAX_FAILED_SHARE = 0.05;

  private final Distribution product;
  private final String name;
  private final Receipts receipts = new Receipts(InstantSource.system());
  private final CountDownLatch stop = new CountDownLatch(1);
  private final FutureTask<Receipts> task;
  private int steps;
  private int failures;

  private interface Step {
    void run(Receipts receipts) throws Exception;
  }

  PacedLoad(Distribution product, String name, Load load, Duration pause, Duration checkInterval) {
    this.product = product;
    this.name = name;
    this.task = new FutureTask<>(() -> run(load, pause, checkInterval));
    new Thread(task, name).start();
  }

  private Receipts run(Load load, Duration pause, Duration checkInterval)
      throws InterruptedException {
    try (load) {
      long checked = System.nanoTime();
      while (!stop.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
        attempt(load::write);
        if (System.nanoTime() - checked >= checkInterval.toNanos() && attempt(load::check)) {
          checked = System.nanoTime();
        }
      }
      receipts.endStall();
      // The last markers and deliveries may still be on their way.
      long deadline = System.nanoTime() + LAST_CHECK_LIMIT.toNanos();
      while (!task.isCancelled()
          && !(attempt(load::check) && receipts.missing() == 0)
          && System.nanoTime() - deadline < 0) {
        Thread.sleep(1000);
      }
      return receipts;
    }
  }

  private boolean attempt(Step step) {
    steps++;
    try {
      step.run(receipts);
      return true;
    } catch (Exception e) {
      failures++;
      System.err.printf("%s: a step of the load '%s' failed: %s%n", product.name(), name, e);
      return false;
    }
  }

  void stopWriting() {
    stop.countDown();
  }

  /** Ends the writes, and reports whether every acknowledged record was read. */
  void finish(Report report) throws InterruptedException, ExecutionException {
    stopWriting();
    Receipts all;
    try {
      all = task.get(END_LIMIT.toMinutes(), TimeUnit.MINUTES);
    } catch (TimeoutException e) {
      report.goal(product, false, name + ": the load hangs");
      return;
    }
    report.goal(
        product,
        all.acknowledged() > 0
            && all.missing() == 0
            && all.surplus() == 0
            && all.longestStall().compareTo(MAX_STALL) <= 0
            && failures <= steps * MAX_FAILED_SHARE,
        "%s: %d records acknowledged, %d lost, %d read twice or after an abort; %d of %d steps failed; longest stall %d s"
            .formatted(
                name,
                all.acknowledged(),
                all.missing(),
                all.surplus(),
                failures,
                steps,
                all.longestStall().toSeconds()));
  }

  @Override
  public void close() {
    task.cancel(true);
    stop.countDown();
  }
}

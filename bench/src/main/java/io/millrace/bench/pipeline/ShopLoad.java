package io.millrace.bench.pipeline;

import io.millrace.bench.cluster.Wait;
import io.millrace.bench.report.Figure;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Places orders, and watches them arrive in the totals. */
final class ShopLoad {
  private static final int BATCH = 1_000;
  private static final int MAX_IN_FLIGHT = 5_000;
  private static final long ORDER_INTERVAL_NANOS = 10_000_000;
  private static final long POLL_MILLIS = 3;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private ShopLoad() {}

  /** Measures the maximum throughput, including the time that the last orders take to arrive. */
  static Figure rate(Shop shop, Duration length) throws Exception {
    long before = shop.counted();
    long start = System.nanoTime();
    long placed = before;
    while (System.nanoTime() - start < length.toNanos()) {
      if (placed - shop.counted() < MAX_IN_FLIGHT) {
        shop.place(BATCH);
        placed += BATCH;
      } else {
        Thread.sleep(10 * POLL_MILLIS);
      }
    }
    long all = placed;
    Wait.until("a total of " + all, () -> shop.counted() == all);
    return Figure.rate("orders/s", (all - before) * 1e9 / (System.nanoTime() - start));
  }

  /**
   * Measures the latency of single orders at a steady rate, from the nth commit to the nth increase
   * of the totals.
   */
  static List<Figure> delay(Shop shop, Duration length) throws SQLException, InterruptedException {
    Histogram nanos = new Histogram(3);
    Deque<Long> commits = new ArrayDeque<>();
    long counted = shop.counted();
    long due = System.nanoTime();
    long end = due + length.toNanos();
    while (due < end || !commits.isEmpty()) {
      if (due < end && due <= System.nanoTime()) {
        shop.place(1);
        commits.add(System.nanoTime());
        due += ORDER_INTERVAL_NANOS;
      } else if (System.nanoTime() - end > PATIENCE.toNanos()) {
        throw new IllegalStateException(commits.size() + " orders did not reach the totals");
      } else {
        Thread.sleep(POLL_MILLIS);
      }
      for (long now = shop.counted(); counted < now; counted++) {
        nanos.recordValue(System.nanoTime() - commits.remove());
      }
    }
    return List.of(
        Figure.cost(
            "commit to total at 100 orders/s, p50 ms", nanos.getValueAtPercentile(50) / 1e6),
        Figure.cost(
            "commit to total at 100 orders/s, p99 ms", nanos.getValueAtPercentile(99) / 1e6));
  }
}

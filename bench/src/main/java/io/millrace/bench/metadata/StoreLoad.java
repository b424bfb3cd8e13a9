package io.millrace.bench.metadata;

import io.millrace.bench.report.Figure;
import io.millrace.bench.workload.Parallel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;
import org.HdrHistogram.Histogram;

/**
 * Measures a {@link Store}. A run has three equal parts: a single writer, a client for each key,
 * and a writer for each key on one shared client.
 */
public final class StoreLoad {
  private record Seen(long value, long nanos) {}

  private final Store store;
  private final BlockingQueue<Seen> seen = new LinkedBlockingQueue<>();
  private final AtomicLong values = new AtomicLong();

  /** Starts the store. */
  public StoreLoad(Store store) throws Exception {
    this.store = store;
    store.start();
    if (store instanceof WatchedStore watched) {
      watched.watch(value -> seen.add(new Seen(value, System.nanoTime())));
    }
  }

  /**
   * @param watching whether to measure the watcher too, which needs a {@link WatchedStore}
   */
  public List<Figure> run(Duration length, boolean watching) throws Exception {
    long part = length.toNanos() / 3;
    var writes = new Histogram(3);
    var watches = new Histogram(3);
    seen.clear();
    for (long end = System.nanoTime() + part; System.nanoTime() - end < 0; ) {
      long value = values.incrementAndGet();
      long began = System.nanoTime();
      store.write(0, 0, value);
      writes.recordValue(System.nanoTime() - began);
      if (watching) {
        watches.recordValue(seenAt(value) - began);
      }
    }
    List<Figure> figures = new ArrayList<>();
    figures.add(Figure.cost("write, p50 ms", writes.getValueAtPercentile(50) / 1e6));
    if (watching) {
      figures.add(Figure.cost("write to watcher, p50 ms", watches.getValueAtPercentile(50) / 1e6));
      figures.add(Figure.cost("write to watcher, p99 ms", watches.getValueAtPercentile(99) / 1e6));
    }
    figures.add(Figure.rate(Store.KEYS + " clients, writes/s", parallelRate(part, key -> key)));
    figures.add(
        Figure.rate(Store.KEYS + " writers on one client, writes/s", parallelRate(part, key -> 0)));
    return figures;
  }

  private long seenAt(long value) throws InterruptedException, TimeoutException {
    while (true) {
      Seen next = seen.poll(30, TimeUnit.SECONDS);
      if (next == null) {
        throw new TimeoutException("the watcher did not see write " + value + " within 30 s");
      }
      if (next.value() == value) {
        return next.nanos();
      }
    }
  }

  private double parallelRate(long nanos, IntUnaryOperator clientOfKey) throws Exception {
    long began = System.nanoTime();
    long total =
        Parallel.sum(
            Store.KEYS,
            key -> {
              long written = 0;
              for (; System.nanoTime() - began < nanos; written++) {
                store.write(clientOfKey.applyAsInt(key), key, values.incrementAndGet());
              }
              return written;
            });
    return total * 1e9 / (System.nanoTime() - began);
  }
}

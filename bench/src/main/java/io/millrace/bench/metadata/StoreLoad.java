package io.millrace.bench.metadata;

import io.millrace.bench.report.Figure;
import io.millrace.bench.workload.Parallel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * Measures a {@link Store}. One half of a run uses a single writer and a watcher, and the other
 * half uses one writer per key.
 */
public final class StoreLoad {
  private record Seen(long value, long nanos) {}

  private final Store store;
  private final BlockingQueue<Seen> seen = new LinkedBlockingQueue<>();
  private final AtomicLong values = new AtomicLong();

  /** Starts the store. */
  public StoreLoad(Store store) throws Exception {
    this.store = store;
    store.start(value -> seen.add(new Seen(value, System.nanoTime())));
  }

  public List<Figure> run(Duration length) throws Exception {
    long half = length.toNanos() / 2;
    var writes = new Histogram(3);
    var watches = new Histogram(3);
    for (long end = System.nanoTime() + half; System.nanoTime() - end < 0; ) {
      long value = values.incrementAndGet();
      long began = System.nanoTime();
      store.write(0, value);
      writes.recordValue(System.nanoTime() - began);
      watches.recordValue(seenAt(value) - began);
    }
    return List.of(
        Figure.cost("write, p50 ms", writes.getValueAtPercentile(50) / 1e6),
        Figure.cost("write to watcher, p50 ms", watches.getValueAtPercentile(50) / 1e6),
        Figure.cost("write to watcher, p99 ms", watches.getValueAtPercentile(99) / 1e6),
        Figure.rate(Store.KEYS + " writers, writes/s", parallelRate(half)));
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

  private double parallelRate(long nanos) throws Exception {
    long began = System.nanoTime();
    long total =
        Parallel.sum(
            Store.KEYS,
            key -> {
              long written = 0;
              for (; System.nanoTime() - began < nanos; written++) {
                store.write(key, values.incrementAndGet());
              }
              return written;
            });
    return total * 1e9 / (System.nanoTime() - began);
  }
}

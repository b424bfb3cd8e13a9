package io.millrace.tools.perf;

import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Counts records and their latencies from its creation on, and reports them every second.
 * Thread-safe.
 */
final class Meter implements AutoCloseable {

  private static final int SIGNIFICANT_DIGITS = 3;

  private final String verb;
  private final Consumer<String> progress;
  private final LongAdder records = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final Recorder latencies = new Recorder(SIGNIFICANT_DIGITS);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final long startNanos = System.nanoTime();
  private Measurement total = new Measurement(0, 0, 0, new Histogram(SIGNIFICANT_DIGITS));

  /**
   * @param verb what happens to the records, such as "sent"
   */
  Meter(String verb, Consumer<String> progress) {
    this.verb = verb;
    this.progress = progress;
    timer.scheduleWithFixedDelay(this::report, 1, 1, TimeUnit.SECONDS);
  }

  void count(int recordCount, long byteCount) {
    records.add(recordCount);
    bytes.add(byteCount);
  }

  /** Counts one record, with the time since it was due. */
  void time(int byteCount, long dueNanos) {
    latencies.recordValue(System.nanoTime() - dueNanos);
    count(1, byteCount);
  }

  /** Ends the progress lines and returns the whole run. */
  synchronized Measurement finish() {
    close();
    takeInterval();
    return total;
  }

  private synchronized void report() {
    if (!timer.isShutdown()) {
      Measurement interval = takeInterval();
      progress.accept(
          String.format(
              Locale.ROOT,
              "%4.0f s %,13d %s  %s",
              total.seconds(),
              total.records(),
              verb,
              interval.rates()));
    }
  }

  private Measurement takeInterval() {
    Measurement before = total;
    Histogram interval = latencies.getIntervalHistogram();
    before.latencies().add(interval);
    total =
        new Measurement(
            records.sum(), bytes.sum(), System.nanoTime() - startNanos, before.latencies());
    return new Measurement(
        total.records() - before.records(),
        total.bytes() - before.bytes(),
        total.nanos() - before.nanos(),
        interval);
  }

  @Override
  public void close() {
    timer.shutdown();
  }
}

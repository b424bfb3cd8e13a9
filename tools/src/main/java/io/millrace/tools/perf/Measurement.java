package io.millrace.tools.perf;

import io.millrace.tools.cli.Console;
import io.millrace.tools.output.Table;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * What happened in a run, or in one second of it.
 *
 * @param bytes of keys and values, without compression
 * @param latencies in nanoseconds; empty if none were measured
 */
record Measurement(long records, long bytes, long nanos, Histogram latencies) {

  private static final double RATE_TOLERANCE = 0.9;

  double seconds() {
    return nanos / 1e9;
  }

  /** The figures of a progress line. */
  String rates() {
    String rates =
        format("%,11.0f records/s %8.1f MB/s", records / seconds(), bytes / 1e6 / seconds());
    return latencies.getTotalCount() == 0
        ? rates
        : rates + format("   p50 %7.2f ms   p99 %7.2f ms", millis(50), millis(99));
  }

  void print(Console console, String topic, Schedule schedule) {
    if (console.json()) {
      console.printJson(json(topic, schedule));
    } else {
      printTables(console, schedule);
    }
    if (seconds() > 1 && records / seconds() < schedule.rate() * RATE_TOLERANCE) {
      console
          .err()
          .println(
              format(
                  "The rate of %,d records/s was not reached, so the latencies include the backlog.",
                  schedule.rate()));
    }
  }

  private void printTables(Console console, Schedule schedule) {
    console.print(
        new Table(">RECORDS", ">SECONDS", ">RECORDS/S", ">MB/S")
            .row(
                format("%,d", records),
                format("%.2f", seconds()),
                format("%,.0f", records / seconds()),
                format("%.1f", bytes / 1e6 / seconds())));
    if (latencies.getTotalCount() > 0) {
      Table table = new Table("LATENCY", ">MS");
      percentiles().forEach((name, millis) -> table.row(name, format("%.2f", millis)));
      console.say("");
      console.print(table);
      if (!schedule.isPaced()) {
        console.say(
            "At full speed, this is mostly time in the producer's buffer. For the latency at a steady load, add --rate.");
      }
    }
  }

  private Map<String, Object> json(String topic, Schedule schedule) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("topic", topic);
    json.put("records", records);
    json.put("bytes", bytes);
    json.put("seconds", seconds());
    json.put("recordsPerSecond", Math.round(records / seconds()));
    json.put("bytesPerSecond", Math.round(bytes / seconds()));
    json.put("targetRate", schedule.isPaced() ? schedule.rate() : null);
    json.put("latencyMs", latencies.getTotalCount() == 0 ? null : percentiles());
    return json;
  }

  private Map<String, Double> percentiles() {
    Map<String, Double> percentiles = new LinkedHashMap<>();
    percentiles.put("p50", millis(50));
    percentiles.put("p95", millis(95));
    percentiles.put("p99", millis(99));
    percentiles.put("p99.9", millis(99.9));
    percentiles.put("max", millis(100));
    return percentiles;
  }

  private double millis(double percentile) {
    return TimeUnit.NANOSECONDS.toMicros(latencies.getValueAtPercentile(percentile)) / 1e3;
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}

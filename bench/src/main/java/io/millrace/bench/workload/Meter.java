package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.List;

/** Measures the time and the brokers' CPU from its creation. */
final class Meter {
  private final Cluster cluster;
  private final double cpuBefore;
  private final long began = System.nanoTime();

  Meter(Cluster cluster) {
    this.cluster = cluster;
    this.cpuBefore = cluster.cpuSeconds();
  }

  boolean isWithin(Duration length) {
    return System.nanoTime() - began < length.toNanos();
  }

  double seconds() {
    return (System.nanoTime() - began) / 1e9;
  }

  List<Figure> ofBytes(long bytes) {
    return List.of(
        Figure.rate("MB/s", bytes / 1e6 / seconds()),
        Figure.cost("broker CPU-s/GB", cpuSeconds() * 1e9 / bytes));
  }

  List<Figure> ofCount(String unit, long count) {
    return List.of(
        Figure.rate(unit + "s/s", count / seconds()),
        Figure.cost("broker CPU-µs/" + unit, cpuSeconds() * 1e6 / count));
  }

  private double cpuSeconds() {
    return cluster.cpuSeconds() - cpuBefore;
  }
}

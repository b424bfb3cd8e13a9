package io.millrace.bench.client;

import io.millrace.bench.report.Figure;
import java.util.List;

/**
 * Adds up periods of time, and the CPU that this process used in them, garbage collection included.
 */
final class Stopwatch {
  private long nanos;
  private long cpuNanos;
  private long bytes;

  void start() {
    cpuNanos -= processCpuNanos();
    nanos -= System.nanoTime();
  }

  void stop(long bytesSinceStart) {
    nanos += System.nanoTime();
    cpuNanos += processCpuNanos();
    bytes += bytesSinceStart;
  }

  List<Figure> figures() {
    return List.of(
        Figure.rate("MB/s", bytes * 1e3 / nanos),
        Figure.cost("client CPU-s/GB", (double) cpuNanos / bytes));
  }

  private static long processCpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }
}

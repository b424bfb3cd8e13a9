package io.millrace.bench.client;

import io.millrace.bench.report.Figure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures elapsed time and this process's CPU time over several intervals. The CPU time includes
 * garbage collection. It excludes the JIT compiler, which may compile one library while the other
 * is being measured.
 */
final class Stopwatch {
  private Map<Path, Long> atStart = Map.of();
  private long nanos;
  private long cpuNanos;
  private long bytes;

  void start() throws IOException {
    nanos -= System.nanoTime();
    atStart = cpuNanosByThread();
  }

  void stop(long bytesSinceStart) throws IOException {
    nanos += System.nanoTime();
    cpuNanosByThread()
        .forEach((thread, used) -> cpuNanos += used - atStart.getOrDefault(thread, 0L));
    bytes += bytesSinceStart;
  }

  List<Figure> figures() {
    return List.of(
        Figure.rate("MB/s", bytes * 1e3 / nanos),
        Figure.cost("client CPU-s/GB", (double) cpuNanos / bytes));
  }

  private static Map<Path, Long> cpuNanosByThread() throws IOException {
    Map<Path, Long> used = new HashMap<>();
    try (var threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path thread : threads) {
        try {
          if (!Files.readString(thread.resolve("comm")).contains(" Compiler")) {
            String times = Files.readString(thread.resolve("schedstat"));
            used.put(thread, Long.parseLong(times.substring(0, times.indexOf(' '))));
          }
        } catch (IOException unreadable) {
          if (Files.exists(thread)) { // otherwise the thread has just ended
            throw unreadable;
          }
        }
      }
    }
    return used;
  }
}

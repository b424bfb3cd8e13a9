package io.millrace.bench.growth;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Jcmd;
import io.millrace.bench.cluster.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The counts of one node at one time. */
record Sample(Map<Count, Double> counts) {
  /** Also saves the node's class histogram. */
  static Sample take(Cluster cluster, int node, Path histogram)
      throws IOException, InterruptedException {
    cluster.requireRunning();
    long pid = cluster.process(node).pid();
    Path process = Path.of("/proc", Long.toString(pid));
    Map<Count, Double> counts = new EnumMap<>(Count.class);
    counts.put(Count.READ, Machine.numbers(process + "/io", "rchar:")[0] / 1e6);
    counts.put(Count.DISK_READ, Machine.numbers(process + "/io", "read_bytes:")[0] / 1e6);
    counts.put(Count.CPU, cluster.cpuSeconds(node));
    counts.put(Count.OPEN_FILES, entries(process.resolve("fd")));
    counts.put(Count.THREADS, entries(process.resolve("task")));
    Jcmd memory = Jcmd.inspect(pid);
    Files.writeString(histogram, memory.output());
    counts.put(Count.HEAP, memory.liveHeapBytes() / 1e6);
    counts.put(Count.DIRECT, memory.directBytes() / 1e6);
    return new Sample(counts).plus(ofFiles(cluster.logDirectory(node)));
  }

  /** Counts blocks, because Kafka's indexes are sparse. Files may be deleted meanwhile. */
  static Sample ofFiles(Path root) throws IOException {
    Process find =
        new ProcessBuilder("find", root.toString(), "-printf", "%k\n")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (var output = find.inputReader()) {
      var kibibytes = output.lines().mapToLong(Long::parseLong).summaryStatistics();
      return new Sample(
          Map.of(
              Count.FILES,
              (double) kibibytes.getCount(),
              Count.STORED,
              kibibytes.getSum() * 1024 / 1e6));
    }
  }

  private static double entries(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return (double) entries.count();
    }
  }

  double get(Count count) {
    return counts.getOrDefault(count, 0.0);
  }

  Sample plus(Sample other) {
    return of(count -> get(count) + other.get(count));
  }

  /** Turns the cumulative counts into amounts per minute. */
  Sample withRatesSince(Sample earlier, Duration elapsed) {
    double minutes = elapsed.toMillis() / 60e3;
    return of(
        count -> count.isCumulative() ? (get(count) - earlier.get(count)) / minutes : get(count));
  }

  private static Sample of(ToDoubleFunction<Count> value) {
    return new Sample(
        Stream.of(Count.values()).collect(Collectors.toMap(count -> count, value::applyAsDouble)));
  }
}

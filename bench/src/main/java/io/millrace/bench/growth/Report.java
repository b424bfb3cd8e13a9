package io.millrace.bench.growth;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.cluster.Kafka;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints counts and verdicts as they come, and keeps them in a directory. Any thread may call. */
public final class Report {
  private static final String ROW = "%-34s %-9s";

  private final Path directory;
  private final Map<String, List<String>> rowsByStage = new LinkedHashMap<>();
  private final List<String> verdicts = new ArrayList<>();
  private boolean hasFailed;

  public Report(Path directory) {
    this.directory = directory;
    System.out.println("Results, class histograms and logs go to " + directory);
    System.out.println(header());
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  /** A place for a file about a node. */
  Path file(Cluster cluster, int node, String name) {
    return directory.resolve(
        "%s-node-%d-%s"
            .formatted(cluster.distribution().name(), node, name)
            .replaceAll("[^\\w.]+", "-"));
  }

  /** A start overwrites the log of a node, and the end of a cluster deletes all logs. */
  void keepLogs(Cluster cluster, String stage) throws IOException {
    for (int node = 1; node <= cluster.size(); node++) {
      keepLog(cluster, node, stage);
    }
  }

  void keepLog(Cluster cluster, int node, String stage) throws IOException {
    if (Files.exists(cluster.log(node))) {
      Files.copy(cluster.log(node), file(cluster, node, stage + ".log"));
    }
  }

  synchronized void counts(Distribution product, String stage, Sample sample) {
    var row = new StringBuilder(ROW.formatted(stage, product.name()));
    for (Count count : Count.values()) {
      row.append("%13.1f".formatted(sample.get(count)));
    }
    add(rowsByStage.computeIfAbsent(stage, first -> new ArrayList<>()), row.toString());
  }

  /** Kafka is judged for comparison only, so its misses do not fail the run. */
  public synchronized void goal(Distribution product, boolean isMet, String finding) {
    hasFailed |= !isMet && !(product instanceof Kafka);
    note(product, (isMet ? "met: " : "MISSED: ") + finding);
  }

  public synchronized void note(Distribution product, String finding) {
    add(verdicts, product.name() + ": " + finding);
  }

  public synchronized void failure(Distribution product, Throwable cause) {
    hasFailed = true;
    cause.printStackTrace(System.err);
    note(product, "FAILED: " + cause);
  }

  /** Prints everything again, with the products beside each other, and returns the exit code. */
  public synchronized int finish() {
    System.out.println();
    lines().forEach(System.out::println);
    return hasFailed ? 1 : 0;
  }

  private void add(List<String> section, String line) {
    section.add(line);
    System.out.println(line);
    try {
      Files.write(directory.resolve("results.txt"), lines());
    } catch (IOException e) {
      System.err.println("Cannot save the results: " + e);
    }
  }

  private List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(header()));
    rowsByStage.values().forEach(lines::addAll);
    lines.addAll(verdicts);
    return lines;
  }

  private static String header() {
    return Stream.of(Count.values())
        .map(count -> "%13s".formatted(count.title))
        .collect(Collectors.joining("", ROW.formatted("", ""), ""));
  }
}

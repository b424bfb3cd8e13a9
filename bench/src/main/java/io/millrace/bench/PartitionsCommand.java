package io.millrace.bench;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Comparison;
import io.millrace.bench.report.Figure;
import io.millrace.bench.workload.ManyPartitions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures how the costs of a node grow with its partitions. */
@Command(
    name = "partitions",
    description =
        "Compares a node with many partitions and one with a tenth of them. A ratio of 10 is linear growth.",
    showDefaultValues = true,
    footer = {"", "Example:", "  prlimit --nofile=4096 bench/run partitions --count 20000"})
final class PartitionsCommand implements Callable<Integer> {
  @Option(names = "--count", paramLabel = "N", description = "Partitions of the larger node.")
  int count = 20_000;

  @Option(names = "--per-topic", paramLabel = "N", description = "Partitions of each topic.")
  int perTopic = 100;

  @Option(names = "--runs", paramLabel = "N", description = "Runs of each size, on new nodes.")
  int runs = 3;

  @Option(names = "--out", paramLabel = "DIR", description = "For the nodes' data while they run.")
  Path out = Bench.home().resolve("bench/target");

  @Spec CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    if (count < 10 || perTopic < 1 || runs < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--count must be at least 10, and --per-topic and --runs at least 1, but they are %s, %s and %s"
              .formatted(count, perTopic, runs));
    }
    var results = new Comparison(count + " partitions", count / 10 + " partitions");
    for (int i = 1; i <= runs; i++) {
      System.err.printf("run %d of %d%n", i, runs);
      List<Figure> few = measure(count / 10);
      results.add("one node", measure(count), few);
    }
    System.out.print(results.table());
    return 0;
  }

  private List<Figure> measure(int partitions) throws Exception {
    var millrace = Bench.millrace(Map.of());
    try (var cluster = new Cluster(millrace, 1, out)) {
      cluster.format();
      cluster.start();
      List<Figure> figures = new ManyPartitions(partitions, perTopic).run(cluster, Duration.ZERO);
      // Shown at once, because deleting the data can take minutes.
      figures.forEach(
          one ->
              System.err.printf("%d partitions: %s: %.2f%n", partitions, one.title(), one.value()));
      return figures;
    }
  }
}

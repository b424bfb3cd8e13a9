package io.millrace.bench;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.report.Comparison;
import io.millrace.bench.report.Figure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Runs scenarios on two clusters in turns, because the speed of a machine changes from minute to
 * minute.
 */
public final class Series {
  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Load before the runs of each scenario (default: ${DEFAULT-VALUE}).")
  int warmUp = 60;

  @Option(
      names = "--first-warm-up",
      paramLabel = "SECONDS",
      description = "A longer warm-up for the first scenario on new nodes.")
  int firstWarmUp;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Runs on each cluster (default: ${DEFAULT-VALUE}).")
  int runs = 5;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "Length of a run (default: ${DEFAULT-VALUE}).")
  int seconds = 5;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "For results.md, results.svg and, while they run, the nodes' data (default: bench/target).")
  Path out = Bench.home().resolve("bench/target");

  @Spec(Spec.Target.MIXEE)
  CommandSpec spec;

  /** Writes the results after each scenario, so that a failure keeps the earlier ones. */
  public Comparison compare(Distribution subject, Distribution baseline, List<Scenario> scenarios)
      throws Exception {
    check();
    var results = new Comparison(subject.name(), baseline.name());
    for (List<Scenario> group : byCluster(scenarios)) {
      int nodes = group.get(0).nodes();
      try (var first = new Cluster(subject, nodes, out);
          var second = new Cluster(baseline, nodes, out)) {
        for (Cluster cluster : List.of(first, second)) {
          System.err.printf("Starting %s, nodes: %d%n", cluster.distribution().name(), nodes);
          cluster.format();
          cluster.start();
        }
        int warming = Math.max(warmUp, firstWarmUp);
        for (Scenario scenario : group) {
          measure(scenario, warming, first, second, results);
          warming = warmUp;
          results.write(out);
        }
      }
    }
    System.err.println("Wrote results.md and results.svg to " + out);
    return results;
  }

  /** Groups the consecutive scenarios that can share their nodes. */
  static List<List<Scenario>> byCluster(List<Scenario> scenarios) {
    List<List<Scenario>> groups = new ArrayList<>();
    Scenario last = null;
    for (Scenario scenario : scenarios) {
      if (last == null || last.nodes() != scenario.nodes() || last.workload().leavesPartitions()) {
        groups.add(new ArrayList<>());
      }
      groups.get(groups.size() - 1).add(scenario);
      last = scenario;
    }
    return groups;
  }

  void check() {
    if (runs < 1 || seconds < 1 || warmUp < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--runs, --seconds and --warm-up must be at least 1, but are %s, %s and %s"
              .formatted(runs, seconds, warmUp));
    }
  }

  private void measure(
      Scenario scenario, int warming, Cluster first, Cluster second, Comparison results)
      throws Exception {
    alternate(
        scenario.name(),
        scenario.workload().needsWarmUp() ? warming : 0,
        length -> scenario.workload().run(first, length),
        length -> scenario.workload().run(second, length),
        results);
  }

  /** One side of a comparison. */
  interface Trial {
    List<Figure> run(Duration length) throws Exception;
  }

  /** Warms both sides up for this many seconds, and then runs them in turns. */
  void alternate(String name, int warming, Trial first, Trial second, Comparison results)
      throws Exception {
    if (warming > 0) {
      System.err.printf("%s: warming up%n", name);
      warmUp(first, warming);
      warmUp(second, warming);
    }
    for (int i = 1; i <= runs; i++) {
      System.err.printf("%s: run %d of %d%n", name, i, runs);
      List<Figure> ahead = i % 2 == 0 ? run(second, seconds) : null;
      List<Figure> ofFirst = run(first, seconds);
      results.add(name, ofFirst, ahead == null ? run(second, seconds) : ahead);
    }
  }

  /**
   * Warms up with several runs, because the JIT deoptimizes code the first time that a client
   * connects or disconnects.
   */
  private void warmUp(Trial trial, int warming) throws Exception {
    long end = System.nanoTime() + Duration.ofSeconds(warming).toNanos();
    do {
      run(trial, Math.min(seconds, warming));
    } while (System.nanoTime() - end < 0);
  }

  private static List<Figure> run(Trial trial, int length) throws Exception {
    // Otherwise one broker's flushes would wait for what the other has left in the page cache.
    new ProcessBuilder("sync").inheritIO().start().waitFor();
    return trial.run(Duration.ofSeconds(length));
  }
}

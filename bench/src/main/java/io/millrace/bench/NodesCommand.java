package io.millrace.bench;

import io.millrace.bench.cluster.Machine;
import io.millrace.bench.nodes.CheckedLoad;
import io.millrace.bench.nodes.LargeCluster;
import io.millrace.bench.nodes.Maintenance;
import io.millrace.bench.nodes.NodeCosts;
import io.millrace.bench.nodes.Verdicts;
import io.millrace.bench.report.Comparison;
import io.millrace.bench.report.Figure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Measures how the costs of a cluster grow with its brokers. */
@Command(
    name = "nodes",
    description =
        "Compares a large and a small cluster in three racks, and then restarts, adds and removes"
            + " brokers of the large one under load. Counts are for 1,000 replicas, so a ratio of 1"
            + " is linear growth.",
    showDefaultValues = true,
    footer = {
      "",
      "Elapsed times are not divided. So that all nodes fit on one machine, they run",
      "without the optimizing compiler.",
      "Each broker needs about 250 MB of memory. The exit code is 1 if a record is",
      "lost, or a healthy broker is fenced or called slow.",
      "",
      "Examples:",
      "  bench/run nodes",
      "  bench/run nodes ROLL --large 6    a quick try"
    })
final class NodesCommand implements Callable<Integer> {
  private static final int MAX_BROKERS = 99;

  enum Part {
    COSTS,
    ROLL,
    RESIZE
  }

  private interface Trial {
    void run(LargeCluster cluster, CheckedLoad load, Verdicts verdicts) throws Exception;
  }

  @Option(names = "--small", paramLabel = "N", description = "Brokers of the smaller cluster.")
  int small = 6;

  @Option(names = "--large", paramLabel = "N", description = "Brokers of the larger cluster.")
  int large = 30;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "How long to count while a cluster is idle, and again under load.")
  int seconds = 20;

  @Parameters(
      paramLabel = "PART",
      description =
          "COSTS compares the clusters, also when they lose a rack. ROLL restarts each broker, and"
              + " RESIZE adds and removes three.")
  Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(names = "--out", paramLabel = "DIR", description = "For the nodes' data while they run.")
  Path out = Bench.home().resolve("bench/target");

  @Spec CommandSpec spec;

  private final List<Figure> ofSmall = new ArrayList<>();
  private final List<String> wrongVerdicts = new ArrayList<>();

  @Override
  public Integer call() throws Exception {
    check();
    if (parts.contains(Part.COSTS)) {
      requireSs();
      runOn(small, (cluster, load, verdicts) -> ofSmall.addAll(costs(cluster, load, verdicts)));
    }
    runOn(large, this::tryLarge);
    wrongVerdicts.forEach(line -> System.out.println("A healthy broker was blamed " + line));
    return wrongVerdicts.isEmpty() ? 0 : 1;
  }

  private void check() {
    if (small < 3
        || large < 3
        || small > MAX_BROKERS
        || large > MAX_BROKERS
        || small % 3 != 0
        || large % 3 != 0) {
      throw new ParameterException(
          spec.commandLine(),
          "--small and --large must be multiples of 3 from 3 to %s, but they are %s and %s"
              .formatted(MAX_BROKERS, small, large));
    }
    if (seconds < 1) {
      throw new ParameterException(
          spec.commandLine(), "--seconds must be at least 1, but is " + seconds);
    }
    Series.requireWritable(spec, out);
  }

  private void requireSs() throws InterruptedException {
    try {
      Machine.run(new ProcessBuilder("ss", "-V"));
    } catch (IOException e) {
      throw new ParameterException(
          spec.commandLine(), "COSTS needs the program ss; install iproute2. " + e.getMessage());
    }
  }

  private List<Figure> costs(LargeCluster cluster, CheckedLoad load, Verdicts verdicts)
      throws Exception {
    return new NodeCosts(cluster, load).measure(Duration.ofSeconds(seconds), verdicts);
  }

  private void tryLarge(LargeCluster cluster, CheckedLoad load, Verdicts verdicts)
      throws Exception {
    if (parts.contains(Part.COSTS)) {
      var results = new Comparison(large + " brokers", small + " brokers");
      results.add("nodes", costs(cluster, load, verdicts), ofSmall);
      System.out.print(results.table());
    } else {
      System.err.println("Creating the partitions");
      load.createPartitions();
      load.start();
      verdicts.review("new partitions", List.of());
    }
    var maintenance = new Maintenance(cluster, load, verdicts);
    if (parts.contains(Part.ROLL)) {
      maintenance.roll();
    }
    if (parts.contains(Part.RESIZE)) {
      maintenance.resize();
    }
  }

  private void runOn(int brokers, Trial trial) throws Exception {
    System.err.printf("Starting three controllers and %d brokers%n", brokers);
    try (var cluster = new LargeCluster(Bench.millrace(Map.of()), brokers, out);
        var load = new CheckedLoad(cluster)) {
      var verdicts = new Verdicts(cluster, load);
      try {
        cluster.start();
        trial.run(cluster, load, verdicts);
        System.out.printf("%d brokers: all %d records are there.%n", brokers, load.verify());
      } catch (Exception e) {
        System.err.print(cluster.nodes().endsOfLogs());
        throw e;
      }
      wrongVerdicts.addAll(verdicts.wrong());
    }
  }
}

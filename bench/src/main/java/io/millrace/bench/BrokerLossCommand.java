package io.millrace.bench;

import io.millrace.bench.metadata.PlanningTrial;
import io.millrace.bench.metadata.PlanningTrial.Subject;
import io.millrace.bench.metadata.SimulatedCluster;
import io.millrace.bench.report.Comparison;
import io.millrace.bench.report.Figure;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures how the controller's work for a lost broker grows with the cluster. */
@Command(
    name = "broker-loss",
    description =
        "Measures the controller's time and heap for the loss of one of 100 simulated brokers, with"
            + " many partitions and with a tenth of them. A ratio of 10 is linear growth. Also measures"
            + " plans for 200 brokers, and the heartbeats meanwhile.",
    showDefaultValues = true,
    footer = {"", "Example:", "  bench/run broker-loss --partitions 200000"})
final class BrokerLossCommand implements Callable<Integer> {
  private static final int MIN_PARTITIONS = 10_000;
  private static final int MAX_PARTITIONS = 2_000_000;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Partitions of the larger cluster.")
  int partitions = 1_000_000;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Runs of each size. Each loses another broker.")
  int runs = 5;

  @Spec CommandSpec spec;

  @Override
  public Integer call() {
    if (partitions < MIN_PARTITIONS
        || partitions > MAX_PARTITIONS
        || runs < 1
        || runs > SimulatedCluster.MAX_LOSSES) {
      throw new ParameterException(
          spec.commandLine(),
          "--partitions must be from %s to %s and --runs from 1 to %s, but they are %s and %s"
              .formatted(
                  MIN_PARTITIONS, MAX_PARTITIONS, SimulatedCluster.MAX_LOSSES, partitions, runs));
    }
    System.err.println("Warming up");
    warmUp();
    System.out.print(loseBrokers().table());
    System.out.print(planMoves().table());
    return 0;
  }

  private Comparison loseBrokers() {
    System.err.println("Creating the partitions");
    var small = new SimulatedCluster(partitions / 10);
    var large = new SimulatedCluster(partitions);
    Comparison results = comparison();
    for (int i = 1; i <= runs; i++) {
      System.err.printf("run %d of %d%n", i, runs);
      System.gc();
      List<Figure> few = small.loseBroker();
      results.add("a lost broker", large.loseBroker(), few);
    }
    return results;
  }

  private Comparison planMoves() {
    Comparison results = comparison();
    for (Subject subject : Subject.values()) {
      String name = subject == Subject.JOINS ? "a new broker" : "a full and busy broker";
      System.err.println("Planning for " + name);
      List<Figure> few = new PlanningTrial(partitions / 10, subject).measure();
      results.add(name, new PlanningTrial(partitions, subject).measure(), few);
    }
    return results;
  }

  private Comparison comparison() {
    return new Comparison(partitions + " partitions", partitions / 10 + " partitions");
  }

  private void warmUp() {
    var cluster = new SimulatedCluster(partitions / 10);
    for (int i = 0; i < SimulatedCluster.MAX_LOSSES; i++) {
      cluster.loseBroker();
    }
  }
}

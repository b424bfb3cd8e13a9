package io.millrace.bench;

import io.millrace.bench.cluster.Millrace;
import io.millrace.bench.report.Comparison;
import io.millrace.bench.workload.FirstStart;
import io.millrace.bench.workload.IdleMemory;
import io.millrace.bench.workload.ListPages;
import io.millrace.bench.workload.Produce;
import io.millrace.bench.workload.Watched;
import io.millrace.bench.workload.Workload;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures what the HTTP listener costs, and how its pages scale. */
@Command(
    name = "console",
    description =
        "Compares a node with and without HTTP, or every page of the console in a large and a small cluster.",
    footer = {
      "",
      "Examples:",
      "  bench/run console COST --warm-up 20",
      "  bench/run console LISTS --topics 30 --warm-up 12 --runs 3 --seconds 3"
    })
final class ConsoleCommand implements Callable<Integer> {
  enum Subject {
    COST,
    LISTS
  }

  @Parameters(paramLabel = "SUBJECT", description = "One of ${COMPLETION-CANDIDATES}.")
  Subject subject = Subject.COST;

  @Option(
      names = "--topics",
      paramLabel = "N",
      description =
          "For LISTS: topics of the small cluster, each with ten partitions and a group (default: ${DEFAULT-VALUE}).")
  int topics = 100;

  @Mixin Series series;

  @Override
  public Integer call() throws Exception {
    System.out.print((subject == Subject.COST ? cost() : lists()).table());
    return 0;
  }

  /**
   * The system chooses the port, because the scenario "start" runs two nodes with the same
   * settings.
   */
  private static Millrace node(String name, boolean http) {
    return new Millrace(
        name,
        Bench.home().resolve("millrace"),
        Map.of("http.listener", http ? "127.0.0.1:0" : "off"));
  }

  private Comparison cost() throws Exception {
    Millrace on = node("HTTP on", true);
    Workload produce = new Produce(1024);
    Workload watched = new Watched(produce);
    return series.compare(
        on,
        node("HTTP off", false),
        List.of(
            new Scenario("idle", 1, new IdleMemory(on)),
            new Scenario("start", 1, new FirstStart()),
            new Scenario(
                "produce",
                1,
                (cluster, length) ->
                    (cluster.distribution().equals(on) ? watched : produce).run(cluster, length))));
  }

  private Comparison lists() throws Exception {
    Millrace large = node(100 * topics + " partitions", true);
    Workload many = new ListPages(10 * topics);
    Workload few = new ListPages(topics);
    return series.compare(
        large,
        node(10 * topics + " partitions", true),
        List.of(
            new Scenario(
                "lists",
                1,
                (cluster, length) ->
                    (cluster.distribution().equals(large) ? many : few).run(cluster, length))));
  }
}

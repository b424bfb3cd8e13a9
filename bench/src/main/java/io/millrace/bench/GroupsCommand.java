package io.millrace.bench;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Millrace;
import io.millrace.bench.cluster.OAuthNodes;
import io.millrace.bench.report.Figure;
import io.millrace.bench.workload.Flow;
import io.millrace.bench.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures what the groups of a user cost. */
@Command(
    name = "groups",
    description =
        "Compares the scenario keyed for a user who is allowed by the ACLs of many groups, and for one without groups.",
    footer = {"", "Example:", "  bench/run groups --runs 3 --seconds 10"})
final class GroupsCommand implements Callable<Integer> {
  @Option(
      names = "--groups",
      paramLabel = "N",
      description = "Groups of the user, each with ACLs on the topic (default: ${DEFAULT-VALUE}).")
  int groups = 200;

  @Mixin Series series;

  @Override
  public Integer call() throws Exception {
    var scenario = new Scenario("keyed", 3, new Permitted());
    var results =
        series.compare(nodes(groups + " groups", groups), nodes("no groups", 0), List.of(scenario));
    System.out.print(results.table());
    return 0;
  }

  private static OAuthNodes nodes(String name, int groups) throws Exception {
    return new OAuthNodes(new Millrace(name, Bench.home().resolve("millrace"), Map.of()), groups);
  }

  private static final class Permitted implements Workload {
    @Override
    public void prepare(Cluster cluster) throws Exception {
      cluster
          .clients()
          .admin()
          .createAcls(((OAuthNodes) cluster.distribution()).acls())
          .all()
          .get();
    }

    @Override
    public boolean isSustained() {
      return Flow.KEYED.isSustained();
    }

    @Override
    public List<Figure> run(Cluster cluster, Duration length) throws Exception {
      return Flow.KEYED.run(cluster, length);
    }
  }
}

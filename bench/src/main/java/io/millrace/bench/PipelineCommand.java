package io.millrace.bench;

import io.millrace.bench.pipeline.Pipeline;
import io.millrace.bench.pipeline.Shop;
import io.millrace.bench.workload.Workload;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Compares the pipeline in {@code examples/order-totals} on Millrace and on Apache Kafka. */
@Command(
    name = "pipeline",
    description =
        "Measures PostgreSQL, Debezium, Kafka Streams and a JDBC sink in a row, beside Apache Kafka.",
    footer = {
      "",
      "Example:",
      "  bench/run pipeline postgresql://postgres@localhost:5432/postgres --password-file password"
    })
final class PipelineCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "URL",
      description =
          "A PostgreSQL server with wal_level=logical. Two databases are created in it, and dropped at the end.")
  URI server = URI.create("");

  @Option(
      names = "--password-file",
      required = true,
      paramLabel = "FILE",
      description = "The password of the user in the URL.")
  Path passwordFile = Path.of("");

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes and replicas (default: ${DEFAULT-VALUE}).")
  int nodes = 3;

  @Option(
      names = "--jvm-options",
      paramLabel = "OPTIONS",
      description =
          "For the workers and applications, such as -Dcommit.interval.ms=50. With few cores, -XX:TieredStopAtLevel=1 shortens the warm-up.")
  String jvmOptions = "";

  @Mixin Series series;
  @Spec CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    if (server.getUserInfo() == null || server.getPort() < 0 || nodes < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "Expected postgresql://USER@HOST:PORT/DATABASE, and at least one node.");
    }
    series.check();
    Map<String, String> replicas = Map.of("default.replication.factor", Integer.toString(nodes));
    var millrace = Bench.millrace(replicas);
    var kafka = Bench.kafka(replicas);
    Pipeline.compile(Bench.home());
    try (var ours = pipeline();
        var theirs = pipeline()) {
      Workload orders =
          (cluster, length) ->
              (cluster.distribution().equals(millrace) ? ours : theirs).run(cluster, length);
      System.out.print(
          series
              .compare(millrace, kafka, List.of(new Scenario("pipeline", nodes, orders)))
              .table());
    }
    return 0;
  }

  private Pipeline pipeline() throws IOException, SQLException {
    return new Pipeline(Bench.home(), series.out, new Shop(server, passwordFile), jvmOptions);
  }
}

package io.millrace.bench;

import io.millrace.bench.cluster.Millrace;
import io.millrace.bench.cluster.Ports;
import io.millrace.bench.workload.SchemaRecords;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures what schema validation costs. */
@Command(
    name = "validation",
    description = "Compares writes to a topic with schema validation and to one without.",
    footer = {"", "Example:", "  bench/run validation --max-warm-up 60 --seconds 5"})
final class ValidationCommand implements Callable<Integer> {
  @Mixin Series series;

  @Override
  public Integer call() throws Exception {
    String listener = "127.0.0.1:" + Ports.next();
    Millrace checked = node("checked", listener);
    List<Scenario> scenarios =
        List.of(
            new Scenario("100b", 1, new SchemaRecords(checked, listener, 100, "none")),
            new Scenario("1k-zstd", 1, new SchemaRecords(checked, listener, 1024, "zstd")));
    System.out.print(series.compare(checked, node("unchecked", "off"), scenarios).table());
    return 0;
  }

  private static Millrace node(String name, String listener) {
    return new Millrace(
        name, Bench.home().resolve("millrace"), Map.of("schema.registry.listener", listener));
  }
}

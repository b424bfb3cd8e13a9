package io.millrace.bench;

import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.growth.Report;
import io.millrace.bench.growth.Soak;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures whether anything in a node grows with its uptime. */
@Command(
    name = "soak",
    description =
        "Runs three nodes of Millrace and of Kafka under a light, mixed load, and judges whether their counts level off.",
    showDefaultValues = true,
    footer = {
      "",
      "Counts are sums of the three nodes. Reads and CPU time are per minute.",
      "Exits with 1 if Millrace misses a goal.",
      "",
      "Example:",
      "  bench/run soak --minutes 20 --retention-minutes 3 --only millrace"
    })
final class SoakCommand implements Callable<Integer> {
  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "The length of the run. Use at least six times the retention.")
  int minutes = 60;

  @Option(
      names = "--retention-minutes",
      paramLabel = "N",
      description = "How long records, groups, producers and transactional ids are kept.")
  int retentionMinutes = 5;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      description = "How often counts and class histograms are taken.")
  int intervalSeconds = 120;

  @Mixin GrowthOptions options;
  @Spec CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (minutes < 1 || retentionMinutes < 1 || intervalSeconds < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--minutes, --retention-minutes and --interval must be at least 1, but are %s, %s and %s"
              .formatted(minutes, retentionMinutes, intervalSeconds));
    }
    List<Distribution> products = options.products();
    Report report = options.newReport(spec);
    // Nothing is timed, so the products can share the machine.
    List<Thread> runs =
        products.stream()
            .map(product -> new Thread(() -> run(product, report), product.name()))
            .toList();
    runs.forEach(Thread::start);
    for (Thread run : runs) {
      run.join();
    }
    return report.finish();
  }

  private void run(Distribution product, Report report) {
    try {
      new Soak(product, Duration.ofMinutes(retentionMinutes), report)
          .run(Duration.ofMinutes(minutes), Duration.ofSeconds(intervalSeconds), options.out);
    } catch (Exception | Error e) {
      report.failure(product, e);
    }
  }
}

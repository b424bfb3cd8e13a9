package io.millrace.bench;

import io.millrace.bench.cluster.Millrace;
import io.millrace.bench.growth.ForeignClient;
import io.millrace.bench.growth.Report;
import io.millrace.bench.growth.Soak;
import java.io.IOException;
import java.nio.file.Path;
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
        "Runs three secured nodes under a mixed load, with restarts and kills, and judges whether the counts of the node that stays up level off.",
    showDefaultValues = true,
    footer = {
      "",
      "Reads and CPU time are per minute. Exits with 1 if a goal is missed.",
      "",
      "Example:",
      "  source .ci/setup.d/readers.sh      # installs the clients in other languages",
      "  bench/run soak"
    })
final class SoakCommand implements Callable<Integer> {
  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "The length of the run. Its first third must be enough to fill all buffers.")
  int minutes = 90;

  @Option(
      names = "--retention-minutes",
      paramLabel = "N",
      description = "How long records, groups, producers and transactional ids are kept.")
  int retentionMinutes = 5;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      description = "How often counts and class histograms are taken.")
  int intervalSeconds = 60;

  @Mixin GrowthOptions options;
  @Spec CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (minutes < 1 || retentionMinutes < 1 || intervalSeconds < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--minutes, --retention-minutes and --interval must be at least 1, but are %s, %s and %s"
              .formatted(minutes, retentionMinutes, intervalSeconds));
    }
    List<ForeignClient> clients = foreignClients();
    Millrace product = options.millrace();
    Report report = options.newReport(spec);
    try {
      new Soak(product, clients, Duration.ofMinutes(retentionMinutes), report)
          .run(Duration.ofMinutes(minutes), Duration.ofSeconds(intervalSeconds), options.out);
    } catch (Exception | Error e) {
      report.failure(product, e);
    }
    return report.finish();
  }

  private List<ForeignClient> foreignClients() {
    String installed = System.getenv("MILLRACE_READERS");
    if (installed == null) {
      throw new ParameterException(
          spec.commandLine(),
          "The clients in other languages are not installed. First run: source .ci/setup.d/readers.sh");
    }
    return ForeignClient.all(Bench.home().resolve("system-tests/readers"), Path.of(installed));
  }
}

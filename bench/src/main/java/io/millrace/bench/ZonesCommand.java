package io.millrace.bench;

import io.millrace.bench.cluster.Kafka;
import io.millrace.bench.report.Goals;
import io.millrace.bench.zones.ZoneTrials;
import io.millrace.bench.zones.ZoneTrials.Part;
import io.millrace.s3.SeaweedFs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Measures the traffic between racks, and what the relay saves and costs. */
@Command(
    name = "zones",
    description =
        "Counts the bytes between three racks, beside Apache Kafka, and measures the relay's requests and delays.",
    footer = {
      "",
      "Needs the programs ip and nft. For RELAY and NEIGHBOR, the variable",
      "MILLRACE_WEED must name the program of SeaweedFS. A run takes about eight",
      "minutes and 15 GB of disk. The exit code is 1 if a goal is missed.",
      "",
      "Examples:",
      "  MILLRACE_WEED=/opt/seaweedfs/weed bench/run zones",
      "  bench/run zones clients --seconds 5",
      "  bench/run zones relay --only millrace --max-warm-up 0 --runs 1"
    })
final class ZonesCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PART", description = "Some of ${COMPLETION-CANDIDATES} (default: all).")
  List<Part> parts = List.of(Part.values());

  @Option(names = "--only", paramLabel = "PRODUCT", description = "Run only millrace or kafka.")
  @Nullable Product only;

  @Option(
      names = "--rate",
      paramLabel = "MB/S",
      description = "The load of RELAY and NEIGHBOR (default: ${DEFAULT-VALUE}).")
  int rate = 10;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "Length of a run (default: ${DEFAULT-VALUE}).")
  int seconds = 15;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Runs of each load whose delay is measured (default: ${DEFAULT-VALUE}).")
  int runs = 3;

  @Option(
      names = "--max-warm-up",
      paramLabel = "SECONDS",
      description =
          "Millrace warms up until the JIT compiler takes less than a tenth of its CPU, or for this"
              + " long (default: ${DEFAULT-VALUE}).")
  int maxWarmUp = 120;

  @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting for Millrace.")
  Map<String, String> settings = new HashMap<>();

  @Option(names = "--json", description = "Print the values of all runs as JSON.")
  boolean json;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "For results.md, the nodes' logs and, while they run, their data (default: bench/target).")
  Path out = Bench.home().resolve("bench/target");

  @Option(
      names = "--store-data",
      paramLabel = "DIR",
      description =
          "For up to 5 GB of SeaweedFS, to keep its writes off the nodes' disk (default: as --out).")
  @Nullable Path storeData;

  @Spec CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    if (rate < 1 || seconds < 1 || runs < 1 || maxWarmUp < 0) {
      throw new ParameterException(
          spec.commandLine(),
          "--rate, --seconds and --runs must be at least 1 and --max-warm-up at least 0, but they are %s, %s, %s and %s"
              .formatted(rate, seconds, runs, maxWarmUp));
    }
    var options =
        new ZoneTrials.Options(
            EnumSet.copyOf(parts),
            new WarmUp(Duration.ZERO, Duration.ofSeconds(maxWarmUp)),
            Duration.ofSeconds(seconds),
            runs,
            rate,
            out);
    if (only == Product.KAFKA && !options.countsBytes()) {
      throw new ParameterException(spec.commandLine(), "NEIGHBOR measures only Millrace");
    }
    Series.requireWritable(spec, out);
    Path weed = only != Product.KAFKA && options.needsStore() ? weed() : null;
    Kafka kafka = only != Product.MILLRACE && options.countsBytes() ? Bench.kafka(Map.of()) : null;

    var goals = new Goals("Millrace", "Kafka");
    var trials = new ZoneTrials(options, goals);
    if (only != Product.KAFKA) {
      trials.run(Bench.millrace(settings), weed, storeData == null ? out : storeData);
    }
    if (kafka != null) {
      trials.run(kafka);
    }
    Files.writeString(out.resolve("results.md"), goals.table());
    System.out.print(json ? goals.json() : goals.table());
    return goals.areMet() ? 0 : 1;
  }

  private Path weed() {
    return SeaweedFs.program()
        .orElseThrow(() -> new ParameterException(spec.commandLine(), "MILLRACE_WEED is not set"));
  }
}

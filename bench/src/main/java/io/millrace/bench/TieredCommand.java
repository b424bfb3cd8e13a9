package io.millrace.bench;

import io.millrace.bench.TieredTrials.Subject;
import io.millrace.s3.SeaweedFs;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Measures tiered storage against a local S3 server whose requests are delayed. */
@Command(
    name = "tiered",
    description = "Measures cold reads, producer latency and new replicas with tiered storage.",
    footer = {
      "",
      "The variable MILLRACE_WEED must name the program of SeaweedFS.",
      "",
      "Example:",
      "  MILLRACE_WEED=/opt/seaweedfs/weed bench/run tiered --warm-up 10 --runs 3"
    })
final class TieredCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SUBJECT",
      description = "Some of ${COMPLETION-CANDIDATES} (default: all).")
  List<Subject> subjects = List.of(Subject.values());

  @Option(
      names = "--history",
      paramLabel = "MIB",
      description =
          "Size of the long history. It must exceed the node's cache (default: ${DEFAULT-VALUE}).")
  int historyMib = 640;

  @Option(
      names = "--delay",
      paramLabel = "MS",
      description = "Added to each request to the store (default: ${DEFAULT-VALUE}).")
  int delayMs = 30;

  @Mixin Series series;

  @Override
  public Integer call() throws Exception {
    series.check();
    Path weed =
        SeaweedFs.program()
            .orElseThrow(
                () ->
                    new ParameterException(series.spec.commandLine(), "MILLRACE_WEED is not set"));
    if (historyMib < 128 || delayMs < 0) {
      throw new ParameterException(
          series.spec.commandLine(),
          "--history must be at least 128 and --delay at least 0, but they are %s and %s"
              .formatted(historyMib, delayMs));
    }
    System.out.print(new TieredTrials(series, historyMib, delayMs).run(weed, subjects).table());
    return 0;
  }
}

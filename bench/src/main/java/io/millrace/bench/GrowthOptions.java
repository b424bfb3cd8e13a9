package io.millrace.bench;

import io.millrace.bench.cluster.Millrace;
import io.millrace.bench.growth.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options that {@code full} and {@code soak} share. */
final class GrowthOptions {
  @Option(
      names = "--launcher",
      paramLabel = "FILE",
      description = "The millrace script of the build to measure.")
  Path launcher = Bench.home().resolve("millrace");

  @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting for Millrace.")
  Map<String, String> settings = new HashMap<>();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "For the results and, while they run, the nodes' data.")
  Path out = Bench.home().resolve("bench/target");

  Millrace millrace() {
    return new Millrace("Millrace", launcher.toAbsolutePath(), settings);
  }

  /** Each run gets a new directory, because its results take long to get again. */
  Report newReport(CommandSpec command) throws IOException {
    Series.requireWritable(command, out);
    return new Report(Files.createTempDirectory(out, command.name() + "-"));
  }
}

package io.millrace.tools.perf;

import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace perf produce}. */
@Command(
    name = "produce",
    description =
        "Measures how fast records are written, and the time until they are acknowledged.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace perf produce",
      "  millrace perf produce --rate 20000 --duration 1m --record-size 100",
      "  millrace perf produce -X acks=1 -X compression.type=lz4 --json"
    })
final class PerfProduceCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private TopicOptions topics;
  @Mixin private LoadOptions load;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Records per second. Latency then counts from the time at which a record was due. Default: as fast as possible.")
  private @Nullable Long rate;

  @Override
  public Integer call() {
    Schedule schedule = load.schedule(rate == null ? 0 : LoadOptions.positive("--rate", rate));
    int recordBytes = load.recordBytes(1);
    try (PerfRun run = new PerfRun(cluster, console)) {
      String topic = run.openTopic(topics).get(0).topic();
      try (LoadGenerator generator = new LoadGenerator(run, topic, recordBytes)) {
        generator.measure(schedule).print(console, topic, schedule);
      }
    }
    return ExitCode.OK;
  }
}

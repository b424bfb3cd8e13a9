package io.millrace.tools.perf;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace perf}: measures throughput and latency. */
@Command(
    name = "perf",
    description = "Measures the throughput and latency of any Kafka-compatible cluster.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {PerfProduceCommand.class, PerfConsumeCommand.class, PerfLatencyCommand.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace perf produce                 writes as fast as it can",
      "  millrace perf consume                 fills a topic, then reads it as fast as it can",
      "  millrace perf latency --rate 5000     the time from a producer to a consumer",
      "",
      "Each creates a topic and removes it at the end, also after Ctrl-C. A topic that you name is never removed."
    })
public final class PerfCommand extends CommandGroup {}

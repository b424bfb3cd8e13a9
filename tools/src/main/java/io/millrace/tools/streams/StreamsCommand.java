package io.millrace.tools.streams;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace streams}. */
@Command(
    name = "streams",
    description = "Creates, shows and resets Kafka Streams applications.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      StreamsNewCommand.class,
      StreamsListCommand.class,
      StreamsDescribeCommand.class,
      StreamsResetCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace streams new word-count",
      "  millrace streams list",
      "  millrace streams describe word-count",
      "  millrace streams reset word-count"
    })
public final class StreamsCommand extends CommandGroup {}

package io.millrace.tools.configs;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace configs}: shows and changes configs. */
@Command(
    name = "configs",
    aliases = "config",
    description = "Shows and changes configs of topics, groups and brokers while they run.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {ConfigsDescribeCommand.class, ConfigsAlterCommand.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace configs describe                            everything that was set in this"
          + " cluster",
      "  millrace configs describe --topic orders --all",
      "  millrace configs alter --topic orders retention.ms=7d",
      "  millrace configs alter --broker-defaults log.retention.ms=7d"
    })
public final class ConfigsCommand extends CommandGroup {}

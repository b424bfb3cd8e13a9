package io.millrace.tools.broker;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace broker}: lists brokers, empties them and removes them. */
@Command(
    name = "broker",
    aliases = "brokers",
    description = "Lists brokers, drains them and removes them from the cluster.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BrokerListCommand.class,
      BrokerDrainCommand.class,
      BrokerCordonCommand.class,
      BrokerUncordonCommand.class,
      BrokerRemoveCommand.class,
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace broker list",
      "  millrace broker drain 4       moves its partitions to other brokers",
      "  millrace broker remove 4      after it was stopped",
      "",
      "To add a broker, start a node: millrace node start --help"
    })
public final class BrokerCommand extends CommandGroup {}

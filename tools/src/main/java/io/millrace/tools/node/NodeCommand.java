package io.millrace.tools.node;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace node}: runs a node as a separate process. */
@Command(
    name = "node",
    description = "Starts and stops a node on this machine.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      NodeStartCommand.class,
      NodeStopCommand.class,
      NodeStatusCommand.class,
      NodeConfigKeysCommand.class,
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace node start                                      a single node, in the foreground",
      "  millrace node start node-1.properties --daemon",
      "  millrace node status node-1.properties",
      "  millrace node stop node-1.properties",
      "  millrace node config-keys                                all configuration keys"
    })
public final class NodeCommand extends CommandGroup {}

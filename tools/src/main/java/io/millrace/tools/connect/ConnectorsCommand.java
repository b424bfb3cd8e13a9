package io.millrace.tools.connect;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace connectors}. */
@Command(
    name = "connectors",
    description = "Manages connectors, which copy data between topics and other systems.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ConnectorsCreateCommand.class,
      ConnectorsListCommand.class,
      ConnectorsDescribeCommand.class,
      ConnectorsUpdateCommand.class,
      ConnectorsPauseCommand.class,
      ConnectorsResumeCommand.class,
      ConnectorsRestartCommand.class,
      ConnectorsOffsetsCommand.class,
      ConnectorsDeleteCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace connectors create shop --from-postgres postgresql://app@db/shop --table orders --password-file pw",
      "  millrace connectors create my-connector.json",
      "  millrace connectors list",
      "  millrace connectors describe shop",
      "",
      "These commands need a worker on this machine: millrace connect start --daemon"
    })
public final class ConnectorsCommand extends CommandGroup {}

package io.millrace.tools.connect;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace connect}. */
@Command(
    name = "connect",
    description = "Runs a Kafka Connect worker on this machine, and installs its plugins.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ConnectStartCommand.class,
      ConnectStatusCommand.class,
      ConnectStopCommand.class,
      ConnectInstallCommand.class,
      ConnectPackageCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace connect install postgres",
      "  millrace connect start --daemon",
      "  millrace connectors create shop --from-postgres postgresql://app@db/shop --table orders --password-file pw",
      "  millrace connect status",
      "  millrace connect stop"
    })
public final class ConnectCommand extends CommandGroup {}

package io.millrace.tools.quotas;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace quotas}. */
@Command(
    name = "quotas",
    aliases = "quota",
    description = "Limits how much of each broker a user, client id or address can use.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {QuotasListCommand.class, QuotasSetCommand.class, QuotasRemoveCommand.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace quotas set --user alice producer_byte_rate=10M",
      "  millrace quotas list",
      "  millrace quotas remove --user alice"
    })
public final class QuotasCommand extends CommandGroup {}

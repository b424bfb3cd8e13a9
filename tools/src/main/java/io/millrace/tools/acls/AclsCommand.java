package io.millrace.tools.acls;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace acls}. */
@Command(
    name = "acls",
    aliases = "acl",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      AclsListCommand.class,
      AclsAddCommand.class,
      AclsRemoveCommand.class,
      AclsExplainCommand.class
    },
    description = "Shows and changes what users may do.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace acls add --user shop --topic orders --producer",
      "  millrace acls add --user billing --topic orders --group billing --consumer",
      "  millrace acls list --topic orders",
      "  millrace acls explain --user shop --topic orders --operation Write",
      "  millrace acls remove --user shop"
    })
public final class AclsCommand extends CommandGroup {}

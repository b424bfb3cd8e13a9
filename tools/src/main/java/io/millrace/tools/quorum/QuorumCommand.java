package io.millrace.tools.quorum;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace quorum}: the voters of the metadata quorum. */
@Command(
    name = "quorum",
    description = "Shows and changes the voters of the metadata quorum.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      QuorumDescribeCommand.class,
      QuorumAddCommand.class,
      QuorumRemoveCommand.class,
      QuorumReplaceCommand.class,
      QuorumRecoverCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace quorum describe",
      "  millrace quorum add 4",
      "  millrace quorum replace 3 4          node 4 replaces node 3",
      "  millrace quorum recover node.properties --dry-run    after most voters are lost for good"
    })
public final class QuorumCommand extends CommandGroup {}

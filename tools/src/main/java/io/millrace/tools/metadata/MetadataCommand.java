package io.millrace.tools.metadata;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace metadata}: shows the metadata store and its history. */
@Command(
    name = "metadata",
    description = "Shows the cluster's metadata: a key-value store, and who changed what in it.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      MetadataBackupCommand.class,
      MetadataGetCommand.class,
      MetadataRangeCommand.class,
      MetadataHistoryCommand.class,
      MetadataWatchCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace metadata range                              everything",
      "  millrace metadata get /topics/orders/partitions/000000",
      "  millrace metadata backup metadata.backup",
      "  millrace metadata history /configs/topics/orders     who changed the configs of a topic",
      "  millrace metadata watch"
    })
public final class MetadataCommand extends CommandGroup {}

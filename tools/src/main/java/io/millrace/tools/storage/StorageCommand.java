package io.millrace.tools.storage;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace storage}. */
@Command(
    name = "storage",
    description = "Checks and repairs the object store, and restores a cluster from it.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      StorageCheckCommand.class,
      StorageRestoreCommand.class,
      StorageReleaseCommand.class,
      StorageRepairCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace storage check node.properties",
      "  millrace storage restore --dry-run",
      "  millrace storage release",
      "  millrace storage repair orders",
      "",
      "To use tiered storage, set remote.storage.url on all nodes and remote.storage.enable=true on a topic."
    })
public final class StorageCommand extends CommandGroup {}

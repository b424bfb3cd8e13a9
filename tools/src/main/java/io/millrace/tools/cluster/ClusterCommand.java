package io.millrace.tools.cluster;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace cluster}: shows the state of the cluster. */
@Command(
    name = "cluster",
    description = "Shows the state of the cluster.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ClusterStatusCommand.class,
      ClusterFeaturesCommand.class,
      ClusterClocksCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace cluster status",
      "  millrace cluster status --wait-s 300       waits until the cluster is healthy",
      "  millrace cluster features                  what the nodes support"
    })
public final class ClusterCommand extends CommandGroup {}

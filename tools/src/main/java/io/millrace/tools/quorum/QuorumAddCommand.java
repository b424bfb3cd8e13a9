package io.millrace.tools.quorum;

import io.millrace.client.Admin;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace quorum add}. */
@Command(
    name = "add",
    description = "Makes a node a voter of the metadata quorum.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace quorum add 4",
      "",
      "The node must be running, with the roles broker,controller or controller. It"
          + " copies the metadata first and votes afterwards."
    })
final class QuorumAddCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Parameters(paramLabel = "NODE-ID", description = "The node.id of the new voter.")
  private int node;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      VoterChanger changer = new VoterChanger(cluster, admin, console);
      changer.add(node);
      changer.report();
      return ExitCode.OK;
    }
  }
}

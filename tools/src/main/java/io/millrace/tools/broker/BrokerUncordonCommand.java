package io.millrace.tools.broker;

import io.millrace.client.Admin;
import io.millrace.client.ConfigChange;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace broker uncordon}. */
@Command(
    name = "uncordon",
    description = "Lets a broker get new replicas again, after 'broker cordon' or 'broker drain'.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace broker uncordon 4",
      "",
      "Partitions that have already left the broker stay where they are. 'reassign apply' balances them."
    })
final class BrokerUncordonCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private BrokerArgument broker;

  @Override
  public Integer call() {
    long leaving;
    try (Admin admin = cluster.admin()) {
      BrokerSurvey.configure(
          cluster,
          admin,
          broker.id(),
          List.of(
              ConfigChange.delete("cordoned.log.dirs"), ConfigChange.delete("broker.drain.enable")),
          false);
      leaving =
          BrokerSurvey.moves(cluster, admin, move -> move.removingReplicas().contains(broker.id()));
    }
    console.say("Broker " + broker.id() + " can get new replicas.");
    console.say(
        leaving > 0
            ? "Partitions still moving off it: "
                + leaving
                + ". To stop them, run: millrace reassign cancel"
            : "To move existing partitions to it, run: millrace reassign apply");
    if (console.json()) {
      console.printJson(Map.of("broker", broker.id(), "cordoned", false));
    }
    return ExitCode.OK;
  }
}

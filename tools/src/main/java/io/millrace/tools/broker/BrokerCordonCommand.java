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

/** {@code millrace broker cordon}. */
@Command(
    name = "cordon",
    description = "Stops placing new replicas on a broker. Its existing replicas stay.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace broker cordon 4",
      "",
      "This sets the broker's config cordoned.log.dirs=*, as in Kafka. 'broker uncordon' removes it."
    })
final class BrokerCordonCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private BrokerArgument broker;

  @Override
  public Integer call() {
    long arriving;
    try (Admin admin = cluster.admin()) {
      BrokerSurvey.configure(
          cluster, admin, broker.id(), List.of(ConfigChange.set("cordoned.log.dirs", "*")), false);
      arriving =
          BrokerSurvey.moves(cluster, admin, move -> move.addingReplicas().contains(broker.id()));
    }
    console.say("Broker " + broker.id() + " gets no new replicas.");
    if (arriving > 0) {
      console.say(
          "Partitions still moving to it: "
              + arriving
              + ". To stop them, run: millrace reassign cancel");
    }
    if (console.json()) {
      console.printJson(Map.of("broker", broker.id(), "cordoned", true));
    }
    return ExitCode.OK;
  }
}

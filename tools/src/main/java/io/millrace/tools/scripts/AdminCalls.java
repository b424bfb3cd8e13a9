package io.millrace.tools.scripts;

import io.millrace.client.Admin;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What the scripts need and no {@code millrace} command does. */
@Command(name = KafkaScripts.COMMAND)
final class AdminCalls {
  static final String CLUSTER_ID = "cluster-id";
  static final String READY = "kafka-ready";
  static final String SET_PASSWORD = "set-password";

  @Command(name = CLUSTER_ID)
  void clusterId(@Mixin ClusterOptions cluster, @Mixin Console console) {
    try (Admin admin = cluster.admin()) {
      console.say("Cluster ID: " + cluster.await(admin.describeCluster()).clusterId());
    }
  }

  @Command(name = READY)
  void ready(@Mixin ClusterOptions cluster, @Parameters(paramLabel = "BROKERS") int expected) {
    Deadline deadline = new Deadline(Duration.ofMillis(cluster.timeoutMs()));
    try (Admin admin = cluster.admin()) {
      long found;
      do {
        found =
            cluster.await(admin.describeCluster()).brokers().stream()
                .filter(one -> !one.fenced())
                .count();
      } while (found < expected && deadline.pause());
      if (found < expected) {
        throw new CommandFailure("only " + found + " of " + expected + " brokers are ready");
      }
    }
  }

  @Command(name = SET_PASSWORD)
  void setPassword(
      @Mixin ClusterOptions cluster,
      @Mixin Console console,
      @Option(names = "--user", required = true) String user,
      @Option(names = "--password", required = true) String password) {
    try (Admin admin = cluster.admin()) {
      cluster.await(admin.setPassword(user, password));
      console.say("Set the password of " + user + ".");
    }
  }
}

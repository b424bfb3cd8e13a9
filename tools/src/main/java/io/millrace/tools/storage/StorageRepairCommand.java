package io.millrace.tools.storage;

import io.millrace.client.Admin;
import io.millrace.client.RepairOptions;
import io.millrace.client.StorageReport;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Confirmation;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace storage repair}. */
@Command(
    name = "repair",
    description = "Rebuilds lost manifests from the segments, and uploads lost segments again.",
    mixinStandardHelpOptions = true,
    customSynopsis = "millrace storage repair [OPTIONS] [TOPIC]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace storage repair --dry-run",
      "  millrace storage repair orders",
      "  millrace storage repair orders --verify",
      "  millrace storage repair orders --accept-loss",
      "",
      "Clients can keep running. Exits with 1 if a partition cannot be repaired."
    })
final class StorageRepairCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private Confirmation confirmation;

  @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Default: all tiered topics.")
  private String topic = "";

  @Option(
      names = "--accept-loss",
      description =
          "Give up the records that neither the store nor the leader has. Consumers then skip them.")
  private boolean acceptLoss;

  @Option(
      names = "--verify",
      description =
          "Download all records and compare them with their checksums. This can take hours.")
  private boolean verify;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      cluster.await(admin.describeCluster());
      String guess = topic.isEmpty() ? "" : NameKind.TOPIC.guess(cluster, topic);
      // Not an error, because a user who may repair the store need not see every topic.
      if (!guess.isEmpty()) {
        console.warn("found no topic " + topic + ". " + guess);
      }
      console.say("The leaders are checking each uploaded segment.");
      console.out().flush();
      if (acceptLoss) {
        confirmation.ask(console, () -> preview(admin));
      }
      boolean dryRun = confirmation.isDryRun();
      StorageReport report =
          cluster.await(admin.repairStorage(new RepairOptions(topic, dryRun, acceptLoss, verify)));
      if (console.json()) {
        console.printJson(
            new TreeMap<>(
                Map.of("dryRun", dryRun, "notes", report.notes(), "problems", report.problems())));
      } else if (report.notes().isEmpty() && report.problems().isEmpty()) {
        console.say("Nothing needs a repair.");
      } else {
        report.notes().forEach(console::say);
        report.problems().forEach(console::say);
      }
      if (!verify) {
        console.say(
            "The contents of the segments were not checked. To find damaged records, add --verify.");
      }
      return report.problems().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  private List<String> preview(Admin admin) {
    StorageReport report =
        cluster.await(admin.repairStorage(new RepairOptions(topic, true, true, verify)));
    report.notes().forEach(console.err()::println);
    report.problems().forEach(console.err()::println);
    return List.of("give up the records that neither the store nor the leader has");
  }
}

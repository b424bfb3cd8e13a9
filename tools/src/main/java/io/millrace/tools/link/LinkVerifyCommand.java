package io.millrace.tools.link;

import io.millrace.client.Admin;
import io.millrace.client.MirrorComparison;
import io.millrace.client.report.LinkSummary;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.groups.GroupText;
import io.millrace.tools.output.Table;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace link verify}. */
@Command(
    name = "verify",
    description = "Compares every copied record with the source.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace link verify old",
      "  millrace link verify old --topics orders --json",
      "",
      "The brokers read both clusters in full, and applications can keep running. Only the range of offsets that both have is compared. The exit code is 1 if a partition differs or cannot be read."
    })
final class LinkVerifyCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private MirrorChoice mirrors;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      var progress = new ProgressLine(console, "partition");
      List<MirrorComparison> results =
          progress.await(cluster, admin.verifyLink(mirrors.link(), mirrors.topics(), progress));
      if (results.isEmpty()) {
        throw new CommandFailure("link " + mirrors.link() + " has no mirrors to compare");
      }
      print(results);
      long failed = results.stream().filter(result -> !result.isEqual()).count();
      if (failed > 0) {
        throw new CommandFailure(
            "the comparison failed for "
                + failed
                + " of "
                + GroupText.count(results.size(), "partition"));
      }
      long records = results.stream().mapToLong(MirrorComparison::records).sum();
      console.say(
          "Compared %s in %s, and found no difference."
              .formatted(
                  GroupText.count(records, "record"),
                  GroupText.count(results.size(), "partition")));
      long lag = LinkSummary.of(mirrors.describe(cluster, admin)).lag();
      if (lag != 0) {
        console.say("The copy may not be complete yet: its lag is " + LinkOutput.number(lag) + ".");
      }
      return ExitCode.OK;
    }
  }

  private void print(List<MirrorComparison> results) {
    if (console.json()) {
      results.forEach(result -> console.printJson(LinkJson.comparison(result)));
      return;
    }
    Table table = new Table("TOPIC", ">PARTITION", ">FROM", ">TO", ">RECORDS", "RESULT");
    for (MirrorComparison one : results) {
      table.row(
          one.partition().topic(),
          one.partition().partition(),
          LinkOutput.number(one.fromOffset()),
          LinkOutput.number(one.toOffset()),
          one.records(),
          Objects.requireNonNullElse(one.difference(), "equal"));
    }
    console.print(table);
  }
}

package io.millrace.tools.link;

import io.millrace.client.Admin;
import io.millrace.client.MirrorComparison;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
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
    description = "Checks that every record of the source has been copied.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace link verify old",
      "  millrace link verify old --topics orders --json",
      "",
      "The brokers read both clusters in full, and applications can keep running. The comparison covers all that the source has when it reaches a partition, and waits for a mirror that is catching up. A mirror whose records differ is stopped.",
      "",
      "The exit code is 1 if a partition differs or was not compared in full: its topic is not copied, its mirror has stopped or stays behind, or the source has records beyond the switch. It is 4 if the records are equal, but 'link status' has a problem with these topics, or configs and groups could not be compared."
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
          mirrors.request(
              cluster,
              admin,
              () ->
                  progress.await(
                      cluster, admin.verifyLink(mirrors.link(), mirrors.topics(), progress)));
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
      return LinkVerdict.present(
          console, mirrors.describeCompared(cluster, admin), mirrors.topics());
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

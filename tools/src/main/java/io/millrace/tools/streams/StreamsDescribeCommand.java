package io.millrace.tools.streams;

import io.millrace.client.Admin;
import io.millrace.client.report.StreamsReport;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.Table;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace streams describe}. */
@Command(
    name = "describe",
    description = "Shows the instances, tasks, lag and topics of an application.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace streams describe word-count",
      "  millrace streams describe word-count --json"
    })
final class StreamsDescribeCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private ApplicationArgument argument;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      var application = List.of(argument.read(admin, cluster));
      StreamsReport report =
          cluster.await(StreamsReport.read(admin, application, System::currentTimeMillis)).get(0);
      if (console.json()) {
        console.printJson(StreamsOutput.json(report));
        return ExitCode.OK;
      }
      console.print(StreamsOutput.summaries(List.of(report)));
      for (Table table : List.of(instances(report), tasks(report), topics(report))) {
        if (!table.isEmpty()) {
          console.say("");
          console.print(table);
        }
      }
      if (report.summary().state().equals("not_ready")) {
        console.say("");
        console.say(
            "Tasks start when all input and internal topics exist, and joined topics have the same number of partitions.");
      }
      return ExitCode.OK;
    }
  }

  private static Table instances(StreamsReport report) {
    Table table = new Table("INSTANCE", "HOST", ">THREADS", ">ACTIVE", ">STANDBY");
    for (var one : report.instances()) {
      table.row(one.id(), one.host(), one.threads(), one.activeTasks(), one.standbyTasks());
    }
    return table;
  }

  private static Table tasks(StreamsReport report) {
    Table table = new Table("TASK", "INSTANCE", "STANDBYS", ">LAG", ">BEHIND", "READS");
    for (var task : report.tasks()) {
      table.row(
          task.id(),
          shortIds(task.instance()),
          task.standbys().isEmpty() ? "-" : shortIds(String.join(",", task.standbys())),
          StreamsOutput.number(task.lag()),
          StreamsOutput.age(task.lagMs()),
          String.join(",", task.topics()));
    }
    return table;
  }

  /**
   * Shortens UUIDs to their first part, which is enough to find an instance in the table of
   * instances.
   */
  private static String shortIds(String ids) {
    return ids.replaceAll("(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "");
  }

  private static Table topics(StreamsReport report) {
    Table table = new Table("TOPIC", "ROLE", ">PARTITIONS", ">LAG");
    for (var topic : report.topics()) {
      boolean isMissing = Objects.equals(topic.partitions(), 0);
      table.row(
          topic.name(),
          topic.role(),
          isMissing ? "missing" : StreamsOutput.number(topic.partitions()),
          StreamsOutput.number(topic.lag()));
    }
    return table;
  }
}

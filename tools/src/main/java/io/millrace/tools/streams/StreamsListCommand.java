package io.millrace.tools.streams;

import io.millrace.client.Admin;
import io.millrace.client.report.StreamsApplication;
import io.millrace.client.report.StreamsReport;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace streams list}. */
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists Kafka Streams applications with their state and lag.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace streams list", "  millrace streams list --json"})
final class StreamsListCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      var listing = cluster.await(StreamsApplication.list(admin));
      var reports =
          cluster.await(
              StreamsReport.read(admin, listing.applications(), System::currentTimeMillis));
      if (console.json()) {
        reports.forEach(report -> console.printJson(StreamsOutput.json(report.summary())));
      } else if (!reports.isEmpty()) {
        console.print(StreamsOutput.summaries(reports));
      } else if (listing.isComplete()) {
        console.say("No Kafka Streams applications. Create one: millrace streams new word-count");
      }
      if (!listing.isComplete()) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "applications may be missing, because some groups could not be described",
            "To see why: millrace groups describe --all-groups");
      }
      return ExitCode.OK;
    }
  }
}

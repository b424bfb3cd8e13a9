package io.millrace.tools.connect;

import io.millrace.connect.api.ConfigCheck;
import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.ConnectorStatus;
import io.millrace.tools.output.Table;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace connectors describe}. */
@Command(
    name = "describe",
    description =
        "Shows a connector's config, topics and tasks. Exits with 4 if a task has failed.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace connectors describe shop", "  millrace connectors describe shop --trace"})
final class ConnectorsDescribeCommand extends OneConnectorCommand {
  @Option(names = "--trace", description = "Also print the stack traces of failed tasks.")
  private boolean trace;

  @Override
  int run(ConnectApi api) {
    Map<String, String> config = api.config(name);
    List<String> topics = api.topics(name);
    ConnectorStatus status = status(api);
    if (console.json()) {
      Map<String, Object> json = StatusText.json(status);
      json.put("topics", topics);
      json.put("config", ConfigCheck.shown(config));
      console.printJson(json);
    } else {
      console.say("Connector " + name + " (" + status.type() + "): " + status.state());
      console.say("Topics: " + (topics.isEmpty() ? "none yet" : String.join(", ", topics)));
      console.say("");
      console.print(ConfigOptions.table(config));
      console.say("");
      Table tasks = new Table(">TASK", "STATE", "WORKER");
      status.tasks().forEach(task -> tasks.row(task.task(), task.state(), task.worker()));
      console.print(tasks);
    }
    if (trace) {
      status
          .failed()
          .flatMap(part -> part.trace().replace("\t", "    ").lines())
          .forEach(console::say);
    }
    return StatusText.reportFailures(List.of(status), console);
  }
}

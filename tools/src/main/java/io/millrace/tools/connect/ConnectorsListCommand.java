package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectorStatus;
import io.millrace.tools.cli.Console;
import io.millrace.tools.output.Table;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace connectors list}. */
@Command(
    name = "list",
    description = "Lists the connectors, and why tasks have failed. Exits with 4 if one has.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace connectors list", "  millrace connectors list --json"})
final class ConnectorsListCommand implements Callable<Integer> {
  @Mixin private WorkerOption worker;
  @Mixin private Console console;

  @Override
  public Integer call() throws IOException {
    List<ConnectorStatus> connectors = worker.readyApi().statuses();
    if (console.json()) {
      connectors.forEach(status -> console.printJson(StatusText.json(status)));
    } else if (connectors.isEmpty()) {
      console.say("No connectors. For examples: millrace connectors create --help");
    } else {
      Table table = new Table("CONNECTOR", "TYPE", "STATE", ">TASKS", ">RUNNING");
      connectors.forEach(
          status ->
              table.row(
                  status.name(),
                  status.type(),
                  status.state(),
                  status.tasks().size(),
                  status.runningTasks()));
      console.print(table);
    }
    return StatusText.reportFailures(connectors, console);
  }
}

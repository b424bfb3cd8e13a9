package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.ConnectorStatus;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.node.NodeState;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace connect status}. */
@Command(
    name = "status",
    description =
        "Shows the worker on this machine, its plugins and failed tasks. Exits with 4 unless all is well.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace connect status", "  millrace connect status --json"})
final class ConnectStatusCommand implements Callable<Integer> {
  @Mixin private WorkerOption worker;
  @Mixin private Console console;

  @Override
  public Integer call() throws IOException {
    Optional<NodeState> process = worker.running();
    String state = process.map(found -> found.phase().name()).orElse("STOPPED");
    String message = process.map(NodeState::message).orElse(worker.notRunning());
    List<ConnectorStatus> connectors = List.of();
    if (state.equals("READY")) {
      ConnectApi api = worker.api();
      Optional<String> problem = api.healthProblem();
      if (problem.isPresent()) {
        state = "NOT_READY";
        message = problem.get();
      } else {
        connectors = api.statuses();
      }
    }
    Set<String> plugins = worker.directory().plugins().keySet();
    if (console.json()) {
      Map<String, @Nullable Object> json = new LinkedHashMap<>();
      json.put("state", state);
      json.put("message", message);
      json.put("pid", process.map(NodeState::pid).orElse(null));
      json.put("plugins", plugins);
      json.put("connectors", connectors.stream().map(StatusText::json).toList());
      console.printJson(json);
    }
    console.say(
        state + ": " + message + process.map(found -> " (pid " + found.pid() + ")").orElse(""));
    console.say("Plugins: " + (plugins.isEmpty() ? "none" : String.join(", ", plugins)));
    if (!state.equals("READY")) {
      return ExitCode.NOT_HEALTHY;
    }
    console.say("Connectors: " + connectors.size());
    return StatusText.reportFailures(connectors, console);
  }
}

package io.millrace.tools.connect;

import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.Polling;
import io.millrace.tools.node.NodeState;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace connect stop}. */
@Command(
    name = "stop",
    description =
        "Stops the worker on this machine. Its tasks commit their offsets, and other workers take them over.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace connect stop"})
final class ConnectStopCommand implements Callable<Integer> {
  @Mixin private WorkerOption worker;
  @Mixin private Console console;

  @Option(
      names = "--timeout-s",
      paramLabel = "S",
      description = "How many seconds to wait. Default: ${DEFAULT-VALUE}.")
  private long timeoutSeconds = 60;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Files.isDirectory(worker.directory().path())) {
      throw new CommandFailure(
          ExitCode.FAILED, worker.notRunning(), "Name its directory with --dir.");
    }
    Optional<NodeState> state = worker.running();
    state.flatMap(NodeState::process).ifPresent(ProcessHandle::destroy);
    if (state.isPresent()
        && !Polling.until(timeoutSeconds, () -> state.get().process().isEmpty())) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "the worker is still running after " + timeoutSeconds + " s",
          "'kill -9 "
              + state.get().pid()
              + "' ends it. Nothing is lost, but sinks can repeat records.");
    }
    if (console.json()) {
      console.printJson(Map.of("wasRunning", state.isPresent()));
    }
    console.say(state.isPresent() ? "The worker has stopped." : "The worker is not running.");
    return ExitCode.OK;
  }
}

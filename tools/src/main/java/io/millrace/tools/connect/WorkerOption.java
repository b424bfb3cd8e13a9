package io.millrace.tools.connect;

import io.millrace.connect.ConnectDirectory;
import io.millrace.connect.api.ConnectApi;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import io.millrace.tools.cli.Polling;
import io.millrace.tools.input.TypedPaths;
import io.millrace.tools.node.NodeState;
import io.millrace.tools.output.ShellWord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects a worker by its directory. */
final class WorkerOption {
  private static final long RELOAD_SECONDS = 120;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "The worker's directory. Default: $MILLRACE_CONNECT_DIR, or ./connect-data.")
  private @Nullable Path path;

  ConnectDirectory directory() {
    String variable = System.getenv().getOrDefault("MILLRACE_CONNECT_DIR", "").strip();
    return new ConnectDirectory(
        path != null ? path : TypedPaths.of(variable.isEmpty() ? "connect-data" : variable));
  }

  /** A command line for the same worker. */
  String command(String words) {
    return "millrace " + words + (path == null ? "" : " --dir " + ShellWord.of(path.toString()));
  }

  /** The worker's state; empty if its process is not running. */
  Optional<NodeState> running() throws IOException {
    return NodeState.read(directory().stateFile()).filter(state -> state.process().isPresent());
  }

  String notRunning() {
    return "no worker is running in " + directory().path();
  }

  ConnectApi api() throws IOException {
    NodeState state =
        running()
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.UNREACHABLE,
                        notRunning(),
                        "Start one with '"
                            + command("connect start --daemon")
                            + "', or name its directory with --dir."));
    if (state.phase() != NodeState.Phase.READY) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "the worker is still starting",
          "To see when it is ready: " + command("connect status"));
    }
    return ConnectApi.of(directory());
  }

  /**
   * Returns the API after a health check, because a worker that has lost its brokers keeps
   * reporting stale states.
   */
  ConnectApi readyApi() throws IOException {
    ConnectApi api = api();
    Optional<String> problem = api.healthProblem();
    if (problem.isPresent()) {
      throw new CommandFailure(
          ExitCode.NOT_HEALTHY,
          "the worker is not ready: " + problem.get(),
          "It may have lost its brokers. To check them: millrace cluster status");
    }
    return api;
  }

  /** Waits until the running worker has loaded the installed plugins. */
  void awaitPlugins(Console console) throws IOException, InterruptedException {
    ConnectApi api = api();
    String stamp = directory().pluginStamp();
    console.say("Waiting for the worker to load its plugins.");
    if (!Polling.until(RELOAD_SECONDS, () -> api.hasLoaded(stamp))) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "the worker is not ready after " + RELOAD_SECONDS + " s",
          "To see why: " + command("connect status"));
    }
    console.say("The worker is ready. Any other workers need the same plugins.");
  }

  /** Like {@link #readyApi}, and also checks that the connector exists. */
  ConnectApi apiWith(String connector) throws IOException {
    ConnectApi api = readyApi();
    var names = api.names();
    if (!names.contains(connector)) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "there is no connector " + connector,
          NameKind.didYouMean(names, connector)
              + "To see all connectors: "
              + command("connectors list"));
    }
    return api;
  }
}

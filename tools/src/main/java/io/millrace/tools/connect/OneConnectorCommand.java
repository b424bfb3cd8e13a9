package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.ConnectorStatus;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.Polling;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The base class of commands that work on an existing connector. */
abstract class OneConnectorCommand implements Callable<Integer> {
  private static final long STOP_SECONDS = 60;

  @Mixin private WorkerOption worker;
  @Mixin Console console;

  @Parameters(index = "0", paramLabel = "NAME", description = "The connector.")
  String name = "";

  @Override
  public final Integer call() throws IOException, InterruptedException {
    return run(worker.apiWith(name));
  }

  abstract int run(ConnectApi api) throws IOException, InterruptedException;

  /** Stops the connector, makes a change, and returns the connector to its previous state. */
  final void whileStopped(ConnectApi api, Runnable change) throws InterruptedException {
    String before = WaitOption.targetOf(api, name);
    api.stop(name);
    try {
      if (!Polling.until(STOP_SECONDS, () -> status(api).tasks().isEmpty())) {
        throw new CommandFailure(
            name + " has not stopped after " + STOP_SECONDS + " s, so nothing was changed");
      }
      change.run();
    } finally {
      if (before.equals("RUNNING")) {
        api.resume(name);
      } else if (before.equals("PAUSED")) {
        api.pause(name);
      }
    }
  }

  final ConnectorStatus status(ConnectApi api) {
    return api.status(name)
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.NOT_HEALTHY,
                    "no worker has started " + name + " yet",
                    "Try again in a few seconds."));
  }
}

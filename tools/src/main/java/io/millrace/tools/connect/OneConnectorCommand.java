package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.ConnectorStatus;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command about a connector that exists. */
abstract class OneConnectorCommand implements Callable<Integer> {
  @Mixin private WorkerOption worker;
  @Mixin Console console;

  @Parameters(index = "0", paramLabel = "NAME", description = "The connector.")
  String name = "";

  @Override
  public final Integer call() throws IOException, InterruptedException {
    return run(worker.apiWith(name));
  }

  abstract int run(ConnectApi api) throws IOException, InterruptedException;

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

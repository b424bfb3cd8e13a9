package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace connectors pause}. */
@Command(
    name = "pause",
    description =
        "Pauses a connector. It keeps its offsets, and stays paused when workers restart.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace connectors pause shop"})
final class ConnectorsPauseCommand extends OneConnectorCommand {
  @Mixin private WaitOption wait;

  @Override
  int run(ConnectApi api) throws InterruptedException {
    // A failed task cannot pause, and would be restarted again and again.
    if (status(api).state().equals("FAILED")) {
      api.stop(name);
      return wait.await(api, name, "STOPPED", console);
    }
    api.pause(name);
    return wait.await(api, name, "PAUSED", console);
  }
}

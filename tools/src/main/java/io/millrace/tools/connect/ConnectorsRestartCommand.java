package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.ConnectorStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace connectors restart}. */
@Command(
    name = "restart",
    description = "Restarts a connector and its tasks now.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace connectors restart shop",
      "  millrace connectors restart shop --only-failed"
    })
final class ConnectorsRestartCommand extends OneConnectorCommand {
  @Mixin private WaitOption wait;

  @Option(names = "--only-failed", description = "Leave running tasks alone.")
  private boolean onlyFailed;

  @Override
  int run(ConnectApi api) throws InterruptedException {
    String target = WaitOption.targetOf(api, name);
    ConnectorStatus status = status(api);
    if (status.connector().isFailed()) {
      // Restart the connector alone first, which reports a config that cannot be resolved. The call
      // below would just leave it RESTARTING.
      api.restart(status.connector());
    }
    api.restartWithTasks(name, onlyFailed);
    return wait.await(api, name, target, console);
  }
}

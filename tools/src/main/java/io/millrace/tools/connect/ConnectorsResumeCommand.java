package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace connectors resume}. */
@Command(
    name = "resume",
    description = "Continues a paused or stopped connector from its offsets.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace connectors resume shop"})
final class ConnectorsResumeCommand extends OneConnectorCommand {
  @Mixin private WaitOption wait;

  @Override
  int run(ConnectApi api) throws InterruptedException {
    api.resume(name);
    return wait.await(api, name, "RUNNING", console);
  }
}

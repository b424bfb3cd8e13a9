package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.ConnectorStatus;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace connectors update}. */
@Command(
    name = "update",
    description = "Validates a changed config, and restarts the connector with it.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace connectors update copy --set tasks.max=4 --dead-letter logs-bad",
      "  millrace connectors update shop --password-file new-password",
      "  millrace connectors update shop --file shop.json"
    })
final class ConnectorsUpdateCommand extends OneConnectorCommand {
  @Mixin private ConfigOptions changes;
  @Mixin private WaitOption wait;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description =
          "Replace the whole config with this JSON or properties file; - for standard input.")
  private @Nullable Path file;

  @Option(names = "--unset", paramLabel = "KEY", description = "Remove a setting. Can be repeated.")
  private List<String> removed = new ArrayList<>();

  @Override
  int run(ConnectApi api) throws IOException, InterruptedException {
    if (file == null && removed.isEmpty() && changes.isEmpty()) {
      throw CommandFailure.usage(
          "nothing to change; give --set, --unset, --password-file, --dead-letter or --file");
    }
    Map<String, String> base =
        new TreeMap<>(file == null ? api.config(name) : ConnectorFile.read(file).config());
    if (!base.getOrDefault("name", name).equals(name)) {
      throw CommandFailure.usage(
          file
              + " is the config of "
              + base.get("name")
              + ", not of "
              + name
              + "; change or remove the name in it");
    }
    for (String key : removed) {
      if (base.remove(key) == null) {
        throw CommandFailure.usage(name + " has no setting " + key);
      }
    }
    Map<String, String> config =
        changes.prepare(api, name, file == null ? changes.keptFrom(base) : base, console);
    if (changes.isDryRun()) {
      return ExitCode.OK;
    }
    String target = WaitOption.targetOf(api, name);
    if (status(api).tasks().stream().anyMatch(ConnectorStatus.Part::isFailed)) {
      // Stop the connector first, or a task would show its old failure until it has started.
      whileStopped(api, () -> api.update(name, config));
    } else {
      api.update(name, config);
    }
    console.say("Updated connector " + name + ".");
    return wait.await(api, name, target, console);
  }
}

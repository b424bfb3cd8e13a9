package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.IcebergPreset;
import io.millrace.connect.api.Presets;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.input.TypedPaths;
import io.millrace.tools.output.ShellWord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace connectors create}. */
@Command(
    name = "create",
    description =
        "Validates a config, creates the connector, and waits until it has handled its first records. Passwords are stored encrypted.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace connectors create my-connector.json",
      "  millrace connectors create shop --from-postgres postgresql://app@db/shop --table orders --password-file pw",
      "  millrace connectors create sums --to-jdbc postgresql://app@db/shop --topic totals --table totals --key id",
      "  millrace connectors create lake --to-iceberg warehouse --topic sales --table shop.sales --avro",
      "  millrace connectors create lines --from-file app.log --topic logs",
      "  millrace connectors create copy --to-file copy.txt --topic logs",
      "  millrace connectors create old --from-kafka kafka1:9092 --topic 'orders.*'"
    })
final class ConnectorsCreateCommand implements Callable<Integer> {
  @Mixin private WorkerOption worker;
  @Mixin private PresetOptions preset;
  @Mixin private ConfigOptions changes;
  @Mixin private WaitOption wait;
  @Mixin private DownloadOption download;
  @Mixin private Console console;

  @Parameters(
      paramLabel = "NAME|FILE",
      arity = "0..1",
      description = "The connector's name, or a .json or .properties file that has it.")
  private @Nullable String argument;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Its config, as JSON or properties; - for standard input.")
  private @Nullable Path file;

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean hasPreset = preset.check();
    if (file == null
        && !hasPreset
        && argument != null
        && argument.matches("(?i).*\\.(json|properties)|.*/.*|-")) {
      file = TypedPaths.of(argument);
      argument = null;
    }
    if (file != null ? hasPreset : !hasPreset && changes.isEmpty()) {
      throw CommandFailure.usage(
          "give either a config file, or one of --from-postgres, --to-jdbc, --to-iceberg, --from-file, --to-file and --from-kafka");
    }
    ConnectorFile given =
        file == null ? new ConnectorFile(Map.of(), "RUNNING") : ConnectorFile.read(file);
    String name = (argument != null ? argument : given.config().getOrDefault("name", "")).strip();
    // Connect accepts other names too, but its REST server then rejects the connector's URLs.
    if (!name.matches("(?!\\.+$)[^/\\\\%;\\p{Cc}]{1,200}")) {
      throw CommandFailure.usage(
          "the connector's name is '"
              + name
              + "', expected 1 to 200 characters without / \\ % or ;");
    }
    IcebergPreset iceberg = preset.iceberg();
    ConnectApi api = worker.readyApi();
    if (api.names().contains(name)) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "connector " + name + " already exists",
          "To change it: millrace connectors update --help");
    }
    if (iceberg != null && !changes.isDryRun()) {
      IcebergSetup.install(worker, download, console);
    }
    Map<String, String> config =
        changes.prepare(api, name, hasPreset ? preset.config(name, api) : given.config(), console);
    if (changes.isDryRun()) {
      return ExitCode.OK;
    }
    IcebergSetup.prepare(iceberg, config, api);
    api.create(name, config, given.state());
    console.say("Created connector " + name + ".");
    if (given.state().equals("RUNNING")) {
      wait.awaitFirstRecords(api, name, config);
    }
    int code = wait.await(api, name, given.state(), console);
    String topic = preset.changeTopic(config.getOrDefault("topic.prefix", name));
    if (code == ExitCode.OK && topic != null) {
      console.say(
          "To see the changes: millrace consume "
              + ShellWord.of(topic)
              + " --from-beginning"
              + (config.containsValue(Presets.AVRO) ? " --decode" : ""));
    }
    if (code == ExitCode.OK && iceberg != null) {
      console.say(
          "Rows appear in " + iceberg.table() + " with each commit, by default once a minute.");
    }
    return code;
  }
}

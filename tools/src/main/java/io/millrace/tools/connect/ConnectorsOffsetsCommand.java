package io.millrace.tools.connect;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.api.ConnectApi;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Confirmation;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NoEffect;
import io.millrace.tools.output.Json;
import io.millrace.tools.output.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace connectors offsets}. */
@Command(
    name = "offsets",
    description =
        "Shows how far a connector has got, or changes that. It is stopped for the change, and then continues.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace connectors offsets shop",
      "  millrace connectors offsets shop --reset --execute              start again from the beginning",
      "  millrace connectors offsets copy --json > offsets.json",
      "  millrace connectors offsets copy --file offsets.json --execute"
    })
@NoEffect(
    of = {"--dry-run", "--yes"},
    without = {"--reset", "--file"})
final class ConnectorsOffsetsCommand extends OneConnectorCommand {

  @Mixin private Confirmation confirmation;

  @Option(names = "--reset", description = "Remove all offsets.")
  private boolean reset;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Set the offsets in this file, which has the format of --json.")
  private @Nullable Path file;

  @Option(
      names = "--execute",
      description = "The same as --yes. Without either, a script only shows the change.")
  private boolean execute;

  @Override
  int run(ConnectApi api) throws IOException, InterruptedException {
    boolean changes = reset || file != null;
    if ((reset && file != null) || (execute && !changes)) {
      throw CommandFailure.usage("give either --reset or --file");
    }
    JsonNode wanted = file == null ? null : read(file);
    JsonNode shown = wanted == null ? api.offsets(name) : wanted;
    boolean isAllowed = changes && (confirmation.hasYes() || (execute && !confirmation.isDryRun()));
    if (isAllowed) {
      whileStopped(api, () -> api.alterOffsets(name, wanted));
    }
    print(shown);
    if (!changes) {
      return ExitCode.OK;
    }
    String verb = reset ? "removed" : "set";
    if (!isAllowed) {
      console.say(
          "These offsets would be "
              + verb
              + (confirmation.asks() ? "." : ". To do it, add --execute."));
      if (!confirmation.isGranted(console)) {
        return ExitCode.OK;
      }
      whileStopped(api, () -> api.alterOffsets(name, wanted));
    }
    console.say("These offsets were " + verb + ".");
    return ExitCode.OK;
  }

  /** Checks the format, so that a wrong file fails in the preview and stops no connector. */
  static JsonNode read(Path file) throws IOException {
    JsonNode root = ConnectorFile.readJson(file);
    JsonNode offsets = root.path("offsets");
    if (!offsets.isArray()
        || offsets.isEmpty()
        || !offsets.valueStream().allMatch(ConnectorsOffsetsCommand::isEntry)) {
      throw CommandFailure.usage(
          file
              + " must look like {\"offsets\": [{\"partition\": {...}, \"offset\": {...}}]}; for an example, use --json");
    }
    return root;
  }

  /** A null offset removes the partition's offset, and a source may have a null partition. */
  private static boolean isEntry(JsonNode entry) {
    return entry.isObject()
        && entry
            .propertyStream()
            .allMatch(
                field ->
                    field.getKey().matches("partition|offset")
                        && (field.getValue().isObject() || field.getValue().isNull()));
  }

  private void print(JsonNode offsets) {
    Table table = new Table("PARTITION", "OFFSET");
    offsets
        .path("offsets")
        .forEach(entry -> table.row(fields(entry.path("partition")), fields(entry.path("offset"))));
    if (console.json()) {
      console.printJson(new Json.Raw(offsets.toString()));
    } else if (table.isEmpty()) {
      console.say("No offsets.");
    } else {
      console.print(table);
    }
  }

  private static String fields(JsonNode object) {
    return object
        .propertyStream()
        .map(field -> field.getKey() + "=" + field.getValue().asText())
        .collect(Collectors.joining(" "));
  }
}

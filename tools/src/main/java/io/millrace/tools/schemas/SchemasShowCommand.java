package io.millrace.tools.schemas;

import io.millrace.schemas.client.RegistryClient;
import io.millrace.schemas.client.SchemaDefinition;
import io.millrace.schemas.client.SchemaId;
import io.millrace.schemas.client.SchemaResolver;
import io.millrace.schemas.client.SchemaVersion;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace schemas show}. */
@Command(
    name = "show",
    aliases = "describe",
    description =
        "Prints a schema. The details go to standard error, so that the output can be saved.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace schemas show orders-value",
      "  millrace schemas show orders-value 2 > order.avsc",
      "  millrace schemas show --id 1"
    })
final class SchemasShowCommand extends RegistryCommand {
  @Parameters(
      index = "0",
      paramLabel = "SUBJECT",
      arity = "0..1",
      description = "Subject, such as orders-value.")
  private @Nullable String subject;

  @Parameters(index = "1", paramLabel = "VERSION", arity = "0..1", description = "Default: latest.")
  private String version = "latest";

  @Option(names = "--id", paramLabel = "ID", description = "Print the schema with this id instead.")
  private @Nullable Integer id;

  @Override
  int run(RegistryClient registry) {
    if (subject != null && id == null) {
      SchemaVersion found = registry.version(subject, versionNumber(version));
      Map<String, Object> details = summary(found);
      details.put("compatibility", registry.compatibility(subject));
      print(registry, details, found.schema());
    } else if (subject == null && id != null) {
      print(
          registry,
          new LinkedHashMap<>(Map.of("id", id)),
          registry.schema(new SchemaId.Numeric(id)));
    } else {
      throw CommandFailure.usage("give either a subject or --id");
    }
    return ExitCode.OK;
  }

  private void print(
      RegistryClient registry, Map<String, Object> details, SchemaDefinition schema) {
    details.put("type", schema.type().name());
    if (console.json()) {
      details.put(
          "references",
          schema.references().stream()
              .map(
                  used ->
                      Map.of(
                          "name",
                          used.name(),
                          "subject",
                          used.subject(),
                          "version",
                          used.version()))
              .toList());
      details.put("schema", schema.text());
      console.printJson(details);
      return;
    }
    StringJoiner line = new StringJoiner(", ");
    details.forEach((name, value) -> line.add(name + " " + value));
    console.err().println(line.toString());
    for (var used : schema.references()) {
      console
          .err()
          .println("reference " + used.name() + "=" + used.subject() + ":" + used.version());
    }
    new SchemaResolver(registry).prettyText(schema).lines().forEach(console::printData);
    console.out().flush();
  }
}

package io.millrace.tools.schemas;

import io.millrace.schemas.client.RegistryClient;
import io.millrace.tools.cli.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace schemas check}. */
@Command(
    name = "check",
    description = "Tests whether a schema can be the next version of a subject. Changes nothing.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace schemas check orders-value order.avsc",
      "",
      "Exits with 1 if the schema is invalid or incompatible."
    })
final class SchemasCheckCommand extends RegistryCommand {
  @Mixin private SchemaFile file;

  @Override
  int run(RegistryClient registry) throws IOException {
    List<String> problems = registry.incompatibilities(file.subject, file.read(registry));
    String level = registry.compatibility(file.subject);
    boolean isNew = RegistryClient.ifExists(() -> registry.versions(file.subject, false)).isEmpty();
    String guess = isNew ? guess(registry) : "";
    if (!guess.isEmpty()) {
      console.warn("subject " + file.subject + " does not exist. " + guess);
    }
    if (console.json()) {
      console.printJson(
          new TreeMap<>(
              Map.of(
                  "subject",
                  file.subject,
                  "compatibility",
                  level,
                  "compatible",
                  problems.isEmpty(),
                  "problems",
                  problems)));
    } else if (!problems.isEmpty()) {
      console.say("Not compatible with " + file.subject + " (" + level + "):");
      problems.forEach(problem -> console.say("  " + problem));
    } else if (isNew) {
      console.say("The schema is valid. " + file.subject + " has no versions to compare it with.");
    } else {
      console.say("Compatible with " + file.subject + " (" + level + ").");
    }
    return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }
}

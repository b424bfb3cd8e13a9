package io.millrace.tools.schemas;

import io.millrace.schemas.client.RegistryClient;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Confirmation;
import io.millrace.tools.cli.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace schemas delete}. */
@Command(
    name = "delete",
    aliases = "rm",
    description = "Deletes a subject or one of its versions. Records stay readable.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace schemas delete orders-value 3",
      "  millrace schemas delete orders-value",
      "  millrace schemas delete orders-value --permanent"
    })
final class SchemasDeleteCommand extends RegistryCommand {
  @Mixin private Confirmation confirmation;

  @Parameters(index = "0", paramLabel = "SUBJECT", description = "Subject, such as orders-value.")
  private String subject = "";

  @Parameters(
      index = "1",
      paramLabel = "VERSION",
      arity = "0..1",
      description = "A number, or latest. Default: all versions.")
  private @Nullable String version;

  @Option(
      names = "--permanent",
      description =
          "Remove for good what was deleted before. Records with these schemas can no longer be decoded.")
  private boolean permanent;

  @Override
  int run(RegistryClient registry) {
    // Resolved first, so that "latest" cannot change while the command asks.
    Integer number =
        version == null ? null : registry.version(subject, versionNumber(version)).version();
    if ((permanent || confirmation.isDryRun())
        && confirmation.stops(console, () -> List.of(preview(registry, number)))) {
      return ExitCode.OK;
    }
    List<Integer> deleted;
    if (number == null) {
      deleted = registry.delete(subject, permanent);
    } else {
      registry.delete(subject, number, permanent);
      deleted = List.of(number);
    }
    if (console.json()) {
      console.printJson(
          new TreeMap<>(Map.of("subject", subject, "versions", deleted, "permanent", permanent)));
    }
    console.say(
        "Deleted "
            + text(deleted)
            + (permanent ? " for good." : ". Existing records stay readable."));
    return ExitCode.OK;
  }

  private String preview(RegistryClient registry, @Nullable Integer number) {
    List<Integer> versions =
        number == null ? registry.versions(subject, permanent) : List.of(number);
    requireDeletable(registry, versions);
    return "delete "
        + text(versions)
        + (permanent ? " for good. Records with these schemas can then no longer be decoded" : "");
  }

  private String text(List<Integer> versions) {
    return (versions.size() == 1 ? "version " : "versions ")
        + versions.stream().map(String::valueOf).collect(Collectors.joining(", "))
        + " of "
        + subject;
  }

  /** Predicts the refusals of the registry, whose API has no validate-only mode. */
  private void requireDeletable(RegistryClient registry, List<Integer> versions) {
    List<Integer> live =
        RegistryClient.ifExists(() -> registry.versions(subject, false)).orElse(List.of());
    for (int number : versions) {
      String name = text(List.of(number));
      if (permanent && live.contains(number)) {
        throw new CommandFailure(
            ExitCode.FAILED,
            name + " must be soft-deleted first",
            "First delete it without --permanent.");
      }
      if (!permanent && !live.contains(number)) {
        throw new CommandFailure(
            ExitCode.FAILED,
            name + " is already soft-deleted",
            "To remove it for good, add --permanent.");
      }
      for (int id :
          RegistryClient.ifExists(() -> registry.referrers(subject, number)).orElse(List.of())) {
        if (versions.stream().noneMatch(other -> registry.version(subject, other).id() == id)) {
          throw new CommandFailure("schema " + id + " refers to " + name + ". Delete that first");
        }
      }
    }
  }
}

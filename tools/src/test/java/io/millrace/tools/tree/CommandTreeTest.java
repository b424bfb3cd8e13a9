package io.millrace.tools.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.tools.cli.IgnoredOptions;
import io.millrace.tools.cli.NoEffect;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** Makes sure, without a cluster, that {@link TranscriptsTest} leaves nothing out unnoticed. */
class CommandTreeTest {
  @Test
  void everyExample_isRunOrListedWithAReason() throws IOException {
    List<String> run = Step.all().stream().filter(Step::isExample).map(Step::line).toList();

    assertThat(run).as("the transcripts' examples").isSubsetOf(CommandTree.examples());
    assertListed(
        "examples-not-run.txt", CommandTree.examples().stream().filter(one -> !run.contains(one)));
  }

  @Test
  void everyExampleAndMistake_hasAnExpectedOutput() throws IOException {
    assertThat(Step.all())
        .filteredOn(step -> step.isExample() || step.kind() == Step.Kind.MISTAKE)
        .filteredOn(step -> step.expected().isEmpty())
        .isEmpty();
  }

  @Test
  void everyDryRun_predictsAFailureOrIsListedWithAReason() throws IOException {
    List<CommandSpec> tried =
        Step.all().stream()
            .filter(step -> step.kind() == Step.Kind.MISTAKE && step.dryRun().isPresent())
            .map(Step::command)
            .toList();

    assertListed(
        "dry-runs-not-compared.txt",
        CommandTree.commands()
            .filter(command -> command.findOption("--dry-run") != null && !tried.contains(command))
            .map(CommandSpec::qualifiedName));
  }

  @Test
  void rulesForIgnoredOptions_nameOptionsOfTheirCommand() {
    for (CommandSpec command : CommandTree.commands().toList()) {
      for (NoEffect rule : IgnoredOptions.rules(command)) {
        assertThat(Stream.of(rule.of(), rule.with(), rule.without()).flatMap(Stream::of))
            .as(command.qualifiedName())
            .isSubsetOf(command.optionsMap().keySet());
      }
    }
  }

  /** An entry that ends with a star stands for all lines that begin like it. */
  private static void assertListed(String file, Stream<String> leftOut) throws IOException {
    List<String> lines = leftOut.toList();
    List<String> entries =
        Files.readAllLines(Step.DIRECTORY.resolve(file)).stream()
            .filter(entry -> !entry.isEmpty() && !entry.startsWith("#"))
            .toList();

    assertThat(
            lines.stream().filter(line -> entries.stream().noneMatch(entry -> covers(entry, line))))
        .as("add these to a transcript in %s, or to %s", Step.DIRECTORY, file)
        .isEmpty();
    assertThat(
            entries.stream().filter(entry -> lines.stream().noneMatch(line -> covers(entry, line))))
        .as("remove these from %s", file)
        .isEmpty();
  }

  private static boolean covers(String entry, String line) {
    return entry.endsWith("*")
        ? line.startsWith(entry.substring(0, entry.length() - 1))
        : line.equals(entry);
  }
}

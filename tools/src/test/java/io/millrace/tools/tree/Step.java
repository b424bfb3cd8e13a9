package io.millrace.tools.tree;

import io.millrace.tools.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A step of a transcript: the mark of its {@link Kind}, a command line, and indented notes.
 *
 * <ul>
 *   <li>A plain note is a regular expression that the output must contain.
 *   <li>{@code not: EXPRESSION} must not be in the output.
 *   <li>{@code exit: N} replaces the usual exit code.
 *   <li>{@code add: OPTIONS} shortens a command that would run for long or forever.
 * </ul>
 */
record Step(String place, Step.Kind kind, String line, List<String> notes) {
  static final Path DIRECTORY = Path.of("src/test/resources/transcripts");

  enum Kind {
    /** Succeeds, after its dry run has succeeded. */
    EXAMPLE('$'),
    /** Runs until it has printed what the notes expect, and is then interrupted. */
    ENDLESS_EXAMPLE('~'),
    /** Fails, after its dry run has failed with the same code and the same expected output. */
    MISTAKE('!'),
    /** Prepares or checks the state of the cluster. */
    COMMAND('+'),
    /** Is repeated until it passes, because the cluster works in the background. */
    WAIT('?'),
    /** Calls {@link PreparedCluster#act}. */
    ACTION('@');

    private final char mark;

    Kind(char mark) {
      this.mark = mark;
    }

    static Kind of(String line) {
      return Stream.of(values())
          .filter(kind -> line.startsWith(kind.mark + " "))
          .findAny()
          .orElseThrow(() -> new IllegalArgumentException("the line has no mark: " + line));
    }
  }

  /** The steps of the numbered files, in order. */
  static List<Step> all() throws IOException {
    List<Step> steps = new ArrayList<>();
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      for (String name : files.map(file -> file.getFileName().toString()).sorted().toList()) {
        if (name.matches("\\d.*\\.txt")) {
          read(name, steps);
        }
      }
    }
    return steps;
  }

  private static void read(String name, List<Step> steps) throws IOException {
    int number = 0;
    for (String line : Files.readAllLines(DIRECTORY.resolve(name))) {
      number++;
      if (line.startsWith(" ")) {
        steps.get(steps.size() - 1).notes().add(line.strip());
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        steps.add(
            new Step(name + ":" + number, Kind.of(line), line.substring(2), new ArrayList<>()));
      }
    }
  }

  boolean isExample() {
    return kind == Kind.EXAMPLE || kind == Kind.ENDLESS_EXAMPLE;
  }

  /** The line, with the added options at the end of its first command. */
  String commandLine() {
    int end = line.contains(" | ") ? line.indexOf(" | ") : line.length();
    return line.substring(0, end) + " " + String.join(" ", values("add: ")) + line.substring(end);
  }

  CommandSpec command() {
    return CommandTree.find(Shell.words(line).stream().skip(1).toList());
  }

  /** The dry run that must predict this step, if its command has one. */
  Optional<String> dryRun() {
    List<String> words = Shell.words(line);
    boolean applies =
        (kind == Kind.EXAMPLE || kind == Kind.MISTAKE)
            && command().findOption("--dry-run") != null
            && Stream.of("--dry-run", "|", ">", "&&").noneMatch(words::contains);
    return applies
        ? Optional.of(commandLine().replace(" --execute", "") + " --dry-run")
        : Optional.empty();
  }

  int exitCode() {
    return values("exit: ").stream()
        .map(Integer::valueOf)
        .findAny()
        .orElse(kind == Kind.MISTAKE ? ExitCode.FAILED : ExitCode.OK);
  }

  List<String> expected() {
    return notes.stream().filter(note -> !note.matches("(not|exit|add): .*")).toList();
  }

  List<String> forbidden() {
    return values("not: ");
  }

  private List<String> values(String prefix) {
    return notes.stream()
        .filter(note -> note.startsWith(prefix))
        .map(note -> note.substring(prefix.length()))
        .toList();
  }
}

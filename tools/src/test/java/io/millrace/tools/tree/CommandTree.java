package io.millrace.tools.tree;

import io.millrace.tools.Main;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** All commands, and the examples in their help texts. */
final class CommandTree {
  private static final CommandSpec ROOT = Main.commandLine().getCommandSpec();
  private static final Pattern EXAMPLE = Pattern.compile("  (\\S+( \\S+)*?[ (])??millrace .*");

  private CommandTree() {}

  static Stream<CommandSpec> commands() {
    return from(ROOT);
  }

  private static Stream<CommandSpec> from(CommandSpec command) {
    return Stream.concat(
        Stream.of(command),
        command.subcommands().values().stream()
            .distinct()
            .flatMap(child -> from(child.getCommandSpec())));
  }

  /** The command that these words, which follow "millrace", would run. */
  static CommandSpec find(List<String> words) {
    CommandSpec command = ROOT;
    for (String word : words) {
      CommandLine child = command.subcommands().get(word);
      if (child == null) {
        break;
      }
      command = child.getCommandSpec();
    }
    return command;
  }

  /** The examples without their explanations, which follow after two spaces. */
  static List<String> examples() {
    return commands()
        .flatMap(command -> Stream.of(command.usageMessage().footer()))
        .filter(EXAMPLE.asMatchPredicate())
        .map(line -> line.strip().split(" {2,}", 2)[0].replace("%%", "%"))
        .distinct()
        .toList();
  }
}

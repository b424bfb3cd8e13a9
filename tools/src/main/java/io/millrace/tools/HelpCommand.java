package io.millrace.tools;

import io.millrace.tools.cli.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code millrace help topics create}. Picocli's own help command knows only one level. */
@Command(
    name = "help",
    description = "Shows the help of a command.",
    helpCommand = true,
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  millrace help topics create")
final class HelpCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "The command and subcommand.")
  private List<String> names = new ArrayList<>();

  @Override
  public Integer call() {
    CommandLine command = spec.parent().commandLine();
    for (String name : names) {
      CommandLine child = command.getSubcommands().get(name);
      if (child == null) {
        throw new UnmatchedArgumentException(command, List.of(name));
      }
      command = child;
    }
    command.usage(spec.commandLine().getOut());
    return ExitCode.OK;
  }
}

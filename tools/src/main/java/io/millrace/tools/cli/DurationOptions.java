package io.millrace.tools.cli;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lets every option with a unit in its name, such as {@code --timeout-ms}, also take {@code 30s}.
 */
public final class DurationOptions {
  private DurationOptions() {}

  /** Changes the options of a command and of its subcommands. */
  public static void install(CommandSpec command) {
    for (OptionSpec option : List.copyOf(command.options())) {
      long unit = unitMillis(option);
      if (unit > 0) {
        command.remove(option);
        command.addOption(
            option.toBuilder()
                .preprocessor(
                    (arguments, spec, matched, info) -> {
                      if (!arguments.isEmpty()) {
                        arguments.push(inUnits(arguments.pop(), unit));
                      }
                      return false;
                    })
                .build());
      }
    }
    Set.copyOf(command.subcommands().values()).forEach(child -> install(child.getCommandSpec()));
  }

  /** 0 if the option is not a duration. */
  static long unitMillis(OptionSpec option) {
    String name = option.longestName();
    return name.endsWith("-ms") ? 1 : name.endsWith("-s") ? 1_000 : 0;
  }

  /** Rounds up, because 0 often means not to wait at all. */
  private static String inUnits(String text, long unit) {
    OptionalLong millis = DurationText.parse(text);
    return millis.isPresent() ? Long.toString(-Math.floorDiv(-millis.getAsLong(), unit)) : text;
  }
}

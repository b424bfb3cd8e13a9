package io.millrace.tools.docs;

import io.millrace.tools.Main;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/**
 * Finds subcommands and flags that {@code millrace} does not have. The manual shows fragments and
 * placeholders, which the real parser would reject, so values are not checked.
 */
final class CommandCheck {

  /** The program at the start of a command, after variables, or as the argument of a wrapper. */
  private static final Pattern INVOCATION =
      Pattern.compile(
          "(?:^(?:\\$ |sudo (?:-u \\S+ )?|\\w+=\\S* )*|\\./| -- |exec \\S+ )millrace +(.*)");

  private static final Pattern FLAG = Pattern.compile("--[a-z][\\w-]*|-[a-zA-Z]");

  private final CommandLine millrace = Main.commandLine();

  /** Accepts a line of shell, or a fragment such as {@code topics list} or {@code --json}. */
  List<String> unknownWords(String code) {
    String bare = code.replaceAll("'[^']*'|\"[^\"]*\"", "TEXT").replaceAll("(^|\\s)#.*", "");
    List<String> unknown = new ArrayList<>();
    for (String part : bare.split("[|;&()]")) {
      Matcher invocation = INVOCATION.matcher(part.strip());
      String[] words = part.strip().split("\\s+");
      if (invocation.find()) {
        unknown.addAll(unknownArguments(invocation.group(1).split("\\s+")));
      } else if (millrace.getSubcommands().containsKey(words[0])) {
        unknown.addAll(unknownArguments(words));
      }
    }
    Matcher flag = FLAG.matcher(bare);
    if (bare.startsWith("--") && flag.lookingAt() && !anyCommandHas(millrace, flag.group())) {
      unknown.add(flag.group());
    }
    return unknown;
  }

  private List<String> unknownArguments(String[] words) {
    List<String> unknown = new ArrayList<>();
    CommandLine command = millrace;
    boolean inArguments = false;
    for (String word : words) {
      Matcher flag = FLAG.matcher(word);
      CommandLine subcommand = command.getSubcommands().get(word);
      if (flag.lookingAt()) {
        inArguments = true;
        if (!has(command, flag.group())) {
          unknown.add(flag.group());
        }
      } else if (subcommand != null) {
        command = subcommand;
      } else if (!inArguments
          && !command.getSubcommands().isEmpty()
          && word.matches("[a-z][a-z-]*")) {
        return List.of(word);
      } else {
        inArguments = true;
      }
    }
    return unknown;
  }

  private static boolean has(CommandLine command, String flag) {
    return command.getCommandSpec().optionsMap().containsKey(flag)
        || command.getCommandSpec().negatedOptionsMap().containsKey(flag);
  }

  private static boolean anyCommandHas(CommandLine command, String flag) {
    return has(command, flag)
        || command.getSubcommands().values().stream().anyMatch(child -> anyCommandHas(child, flag));
  }
}

package io.millrace.tools.output;

import java.io.Writer;
import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prints the commands in messages and help texts as the user has to type them: in a clone of the
 * repository, {@code millrace topics list} becomes {@code ./millrace topics list}. JSON stays as it
 * is, and so do character arrays, which is how tables print the data of users.
 */
public final class CommandNameWriter extends MessageWriter {

  private final Pattern command;
  private final String replacement;

  /**
   * @param typed what the user typed to start the program
   * @param commands the names after which {@code millrace} is a command, not another word
   */
  public CommandNameWriter(
      Writer out, boolean autoFlush, String typed, Collection<String> commands) {
    super(out, autoFlush);
    // Help texts print the name in bold, after the characters "[1m".
    this.command =
        Pattern.compile(
            "(?<=^|[\\s'(]|\\[1m)millrace(?= (\\[|--help|COMMAND|("
                + String.join("|", commands)
                + ")\\b))",
            Pattern.MULTILINE);
    this.replacement = Matcher.quoteReplacement(typed);
  }

  @Override
  public void write(String text) {
    boolean isJson = text.startsWith("{") || text.startsWith("[{");
    super.write(isJson ? text : command.matcher(text).replaceAll(replacement));
  }
}

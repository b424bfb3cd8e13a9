package io.millrace.tools.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.Writer;
import org.jspecify.annotations.Nullable;

/**
 * Prints each message as exactly one line, because it can quote a name that someone else chose. A
 * text of several lines needs a {@code println} for each. Character arrays are data, and stay as
 * they are.
 */
public class MessageWriter extends PrintWriter {
  MessageWriter(Writer out, boolean autoFlush) {
    super(out, autoFlush);
  }

  /** For code that has no command at hand. */
  public static PrintWriter standardError() {
    return new MessageWriter(new OutputStreamWriter(System.err, UTF_8), true);
  }

  @Override
  public void println(@Nullable String message) {
    String line = String.valueOf(message);
    int indent = 0; // of a stack trace
    while (line.startsWith("\t", indent)) {
      indent++;
    }
    String escaped =
        line.substring(indent).replace("\n", "\\n").replace("\r", "\\r").replace("\t", "\\t");
    super.println(line.substring(0, indent) + Table.printable(escaped));
  }

  @Override
  public void println(@Nullable Object message) {
    println(String.valueOf(message));
  }
}

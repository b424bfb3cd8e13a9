package io.millrace.client.report;

import java.util.regex.Pattern;

/** Reduces the stack trace of a failed Kafka Connect task to one line. */
public final class RootCause {
  private static final int LENGTH_MAX = 500;
  private static final String CAUSED_BY = "Caused by: ";
  private static final Pattern PACKAGE = Pattern.compile("^[a-z][\\w.]*\\.(?=[A-Z][\\w$]*(:|$))");

  /**
   * Matches exceptions such as "Connection refused" or "Broken pipe", which are useful only
   * together with the exception that wraps them.
   */
  private static final Pattern WITHOUT_CONTEXT =
      Pattern.compile("java\\.net\\.|java\\.io\\.EOFException|[\\w.$]+$");

  private RootCause() {}

  /** The innermost exception and its message, without passwords. */
  public static String of(String trace) {
    String root = trace.lines().findFirst().orElse("");
    String around = "";
    for (String line : trace.lines().toList()) {
      if (line.startsWith(CAUSED_BY)) {
        around = root;
        root = line.substring(CAUSED_BY.length());
      }
    }
    String cause =
        Passwords.hide(
            !around.isEmpty() && WITHOUT_CONTEXT.matcher(root).lookingAt()
                ? shortened(around) + " (" + shortened(root) + ")"
                : shortened(root));
    return cause.length() > LENGTH_MAX ? cause.substring(0, LENGTH_MAX) + "..." : cause;
  }

  private static String shortened(String exception) {
    // For a missing plugin, Connect appends all details of all other plugins.
    return PACKAGE
        .matcher(exception.strip())
        .replaceFirst("")
        .replaceFirst(", available connectors are.*", "");
  }
}

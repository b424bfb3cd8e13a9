package io.millrace.tools.cli;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Ends a command with a message, a hint on what to do next, and an exit code. No stack trace is
 * printed.
 */
public final class CommandFailure extends RuntimeException {

  @Serial private static final long serialVersionUID = 1;

  private final int exitCode;
  private final @Nullable String hint;

  public CommandFailure(String message) {
    this(ExitCode.FAILED, message, null);
  }

  /**
   * @param hint what the user can do next; null if the message is enough
   */
  public CommandFailure(int exitCode, String message, @Nullable String hint) {
    super(message);
    this.exitCode = exitCode;
    this.hint = hint;
  }

  public int exitCode() {
    return exitCode;
  }

  public @Nullable String hint() {
    return hint;
  }

  /** An invalid command line. */
  public static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message, null);
  }
}

package io.millrace.connect;

import io.millrace.client.report.RootCause;
import java.io.PrintWriter;
import java.io.Serial;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;

/** A failure whose message is complete enough to show without a stack trace. */
public final class ConnectFailure extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final @Nullable String hint;

  /**
   * @param hint what the user can do next; null if the message is enough
   */
  public ConnectFailure(String message, @Nullable String hint) {
    super(message);
    this.hint = hint;
  }

  public @Nullable String hint() {
    return hint;
  }

  /** The root cause of an exception, in one line. */
  public static String causeOf(Throwable failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    return RootCause.of(trace.toString());
  }
}

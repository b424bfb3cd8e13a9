package io.millrace.text;

import java.io.IOException;
import java.io.Serial;

/** A line that cannot be read. */
public final class InvalidTextException extends IOException {
  @Serial private static final long serialVersionUID = 1;

  /** What is wrong, for a caller that knows a remedy. */
  public enum Kind {
    ENCODING,
    LENGTH,
    SYNTAX
  }

  private final Kind kind;

  public InvalidTextException(Kind kind, long line, String reason) {
    super("line " + line + ": " + reason);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}

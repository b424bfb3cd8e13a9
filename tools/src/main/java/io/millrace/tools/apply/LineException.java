package io.millrace.tools.apply;

import java.io.Serial;

/** Something that is wrong at a line of the file. */
final class LineException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final int line;

  LineException(int line, String message) {
    super(message, null, false, false);
    this.line = line;
  }

  int line() {
    return line;
  }
}

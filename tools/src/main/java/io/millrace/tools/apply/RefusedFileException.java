package io.millrace.tools.apply;

import io.millrace.tools.output.Table;
import java.io.PrintWriter;
import java.io.Serial;
import java.util.List;

/** A file was not applied, for one or more reasons. */
final class RefusedFileException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final String summary;
  private final List<String> reasons;

  RefusedFileException(String summary, List<String> reasons) {
    super(summary + " " + String.join("; ", reasons));
    this.summary = summary;
    this.reasons = List.copyOf(reasons);
  }

  void print(PrintWriter err) {
    err.println("millrace: " + Table.printable(summary));
    reasons.forEach(reason -> err.println("  " + Table.printable(reason)));
  }
}

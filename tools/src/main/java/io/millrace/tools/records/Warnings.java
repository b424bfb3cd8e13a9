package io.millrace.tools.records;

import io.millrace.tools.cli.Console;
import io.millrace.tools.output.Table;

/** Prints the warnings of {@code consume}, which can quote records. */
final class Warnings {
  private Warnings() {}

  static void print(Console console, String warning) {
    console.err().println("millrace: warning: " + Table.printable(warning));
  }
}

package io.millrace.tools.records;

import io.millrace.tools.cli.CommandFailure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a table. */
final class CsvOptions {
  @Option(
      names = "--csv",
      description = "Read a table with a header. Each row becomes a JSON object.")
  boolean isChosen;

  @Option(
      names = "--key-column",
      paramLabel = "NAME",
      description = "With --csv: the column to use as the key.")
  @Nullable String keyColumn;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description = "With --csv: the character between cells, or tab. Default: detected.")
  private @Nullable String delimiter;

  @Option(
      names = "--header-line",
      paramLabel = "N",
      description =
          "With --csv: the line with the names of the columns. Default: the first one below any title.")
  @Nullable Long headerLine;

  void check() {
    if (!isChosen && (keyColumn != null || delimiter() != null || headerLine != null)) {
      throw CommandFailure.usage("--key-column, --delimiter and --header-line need --csv");
    }
  }

  /** Null to detect it. */
  @Nullable Character delimiter() {
    if (delimiter == null) {
      return null;
    } else if (delimiter.equals("tab") || delimiter.equals("\\t")) {
      return '\t';
    } else if (delimiter.length() != 1) {
      throw CommandFailure.usage(
          "--delimiter is '" + delimiter + "', expected one character, or tab");
    }
    return delimiter.charAt(0);
  }
}

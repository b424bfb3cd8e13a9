package io.millrace.tools.input;

import io.millrace.text.InvalidTextException;
import io.millrace.text.InvalidTextException.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/**
 * How well a delimiter fits the first rows of a table. Pure.
 *
 * @param columns the most frequent number of cells
 * @param rows how many rows have that number
 */
record CsvDialect(char delimiter, int columns, int rows) {
  private static final Comparator<CsvDialect> FIT =
      Comparator.comparingInt(CsvDialect::rows).thenComparingInt(CsvDialect::columns);

  /** The delimiter that splits most rows into the same number of cells. */
  static CsvDialect detect(String sample) throws IOException {
    List<CsvDialect> fitting = new ArrayList<>();
    for (char delimiter : new char[] {',', ';', '\t', '|'}) {
      CsvDialect dialect = of(sample, delimiter);
      if (dialect.columns > 1) {
        fitting.add(dialect);
      }
    }
    fitting.sort(FIT.reversed());
    if (fitting.size() > 1 && FIT.compare(fitting.get(0), fitting.get(1)) == 0) {
      throw new InvalidTextException(
          Kind.SYNTAX,
          1,
          "both '"
              + fitting.get(0).delimiter
              + "' and '"
              + fitting.get(1).delimiter
              + "' could be the delimiter; name it in a first line such as sep=;");
    }
    return fitting.isEmpty() ? of(sample, ',') : fitting.get(0);
  }

  static CsvDialect of(String sample, char delimiter) throws IOException {
    Map<Integer, Integer> rowsBySize = new HashMap<>();
    try (CSVParser parser = CSVParser.parse(sample, format(delimiter))) {
      for (CSVRecord row : parser) {
        // Single cells above the table are titles, and say nothing about the delimiter.
        boolean isTitle = row.size() == 1 && rowsBySize.isEmpty();
        if (!isTitle && row.stream().anyMatch(cell -> !cell.isEmpty())) {
          rowsBySize.merge(row.size(), 1, Integer::sum);
        }
      }
    } catch (UncheckedIOException wrongDelimiterOrCutOff) {
      // The rows up to here count.
    }
    return rowsBySize.entrySet().stream()
        .map(size -> new CsvDialect(delimiter, size.getKey(), size.getValue()))
        .max(FIT)
        .orElseGet(() -> new CsvDialect(delimiter, 1, 0));
  }

  static CSVFormat format(char delimiter) {
    return CSVFormat.RFC4180
        .builder()
        .setDelimiter(delimiter)
        .setIgnoreSurroundingSpaces(true)
        .get();
  }
}

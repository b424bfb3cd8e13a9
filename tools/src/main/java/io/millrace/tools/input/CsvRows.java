package io.millrace.tools.input;

import io.millrace.text.InvalidTextException;
import io.millrace.text.InvalidTextException.Kind;
import io.millrace.text.TextLines;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.CharBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/** Reads the rows of a table as spreadsheets save it, in bounded memory. Skips empty rows. */
public final class CsvRows {
  private static final int SAMPLE_LINES = 30;

  /**
   * A row with at least one cell that is not empty.
   *
   * @param line where it begins
   */
  public record Row(long line, List<String> cells) {

    /** The number of cells without the empty ones at the end, which spreadsheets add. */
    public int width() {
      int width = cells.size();
      while (width > 0 && cells.get(width - 1).isEmpty()) {
        width--;
      }
      return width;
    }

    public InvalidTextException invalid(String reason) {
      return new InvalidTextException(Kind.SYNTAX, line, reason);
    }
  }

  private final TextLines lines;
  private final Deque<String> sample = new ArrayDeque<>();
  private final CsvDialect dialect;
  private final Iterator<CSVRecord> records;
  private final CSVParser parser;
  private long rowLine = 1;
  private long rowLength;
  private long skipped;

  /**
   * @param delimiter null to detect it
   */
  public CsvRows(TextLines lines, @Nullable Character delimiter) throws IOException {
    this.lines = lines;
    long length = 0;
    String line;
    while (sample.size() < SAMPLE_LINES
        && length < lines.limit()
        && (line = lines.next()) != null) {
      sample.add(line + lines.ending());
      length += line.length();
    }
    // Excel's way to name the delimiter.
    if (!sample.isEmpty() && sample.getFirst().matches("(?i)sep=.\\s*")) {
      delimiter =
          Objects.requireNonNullElse(delimiter, sample.removeFirst().charAt("sep=".length()));
      skipped++;
    }
    String text = String.join("", sample);
    dialect = delimiter == null ? CsvDialect.detect(text) : CsvDialect.of(text, delimiter);
    parser = CsvDialect.format(dialect.delimiter()).parse(new Feed());
    records = parser.iterator();
  }

  /** The usual number of cells in the first rows. */
  public int columns() {
    return dialect.columns();
  }

  /** The line at which the last row began, also if it could not be read. */
  public long line() {
    return rowLine;
  }

  /** The next row; null at the end. */
  public @Nullable Row next() throws IOException {
    try {
      while (true) {
        rowLine = skipped + parser.getCurrentLineNumber() + 1;
        rowLength = 0;
        if (!records.hasNext()) {
          return null;
        }
        Row row = new Row(rowLine, records.next().toList());
        if (row.width() > 0) {
          return row;
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause() instanceof CSVException
          ? new InvalidTextException(
              Kind.SYNTAX,
              rowLine,
              "missing closing quote, or text after it; a quote inside a cell is written twice")
          : e.getCause();
    }
  }

  /** Gives the parser one line at a time, so that an open quote cannot make it read everything. */
  private final class Feed extends Reader {
    private CharBuffer rest = CharBuffer.wrap("");

    @Override
    public int read(char[] into, int from, int most) throws IOException {
      while (!rest.hasRemaining()) {
        String line = sample.poll();
        if (line == null) {
          line = lines.next();
          if (line == null) {
            return -1;
          }
          line += lines.ending();
        }
        if (rowLength > lines.limit()) {
          throw new InvalidTextException(
              Kind.LENGTH,
              rowLine,
              "the row is longer than the limit of "
                  + lines.limit()
                  + " characters; is a closing quote missing?");
        }
        rowLength += line.length();
        rest = CharBuffer.wrap(line);
      }
      int count = Math.min(most, rest.remaining());
      rest.get(into, from, count);
      return count;
    }

    @Override
    public void close() {}
  }
}

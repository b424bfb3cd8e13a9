package io.millrace.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The runs of two systems. A ratio is taken within each pair of runs, which saw the same machine.
 */
public final class Comparison {
  record Row(String title, boolean moreIsBetter, List<Double> subject, List<Double> baseline) {
    Spread ratio() {
      return Spread.of(
          IntStream.range(0, subject.size())
              .mapToObj(run -> subject.get(run) / baseline.get(run))
              .toList());
    }

    /** Above 1 if the subject is better. */
    double advantage() {
      return moreIsBetter ? ratio().median() : 1 / ratio().median();
    }
  }

  private final String subject;
  private final String baseline;
  private final Map<String, Row> rows = new LinkedHashMap<>();

  public Comparison(String subject, String baseline) {
    this.subject = subject;
    this.baseline = baseline;
  }

  /** Adds a pair of runs, which have the same figures in the same order. */
  public void add(String workload, List<Figure> ofSubject, List<Figure> ofBaseline) {
    for (int i = 0; i < ofSubject.size(); i++) {
      Figure figure = ofSubject.get(i);
      Row row =
          rows.computeIfAbsent(
              workload + ": " + figure.title(),
              title -> new Row(title, figure.moreIsBetter(), new ArrayList<>(), new ArrayList<>()));
      row.subject().add(figure.value());
      row.baseline().add(ofBaseline.get(i).value());
    }
  }

  /** A Markdown table. The ratio is bold where the subject is behind. */
  public String table() {
    var text =
        new StringBuilder(
            "| | %s | %s | ratio |\n|---|---|---|---|\n".formatted(subject, baseline));
    for (Row row : rows.values()) {
      text.append(
          "| %s | %s | %s | %s |\n"
              .formatted(
                  row.title(),
                  Spread.of(row.subject()),
                  Spread.of(row.baseline()),
                  row.advantage() < 1 ? "**" + row.ratio() + "**" : row.ratio()));
    }
    return text.toString();
  }

  /** Writes {@code results.md} and {@code results.svg}. */
  public void write(Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("results.md"), table());
    Files.writeString(
        directory.resolve("results.svg"), Chart.svg(subject, baseline, List.copyOf(rows.values())));
  }
}

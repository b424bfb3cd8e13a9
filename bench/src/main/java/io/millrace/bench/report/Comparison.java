package io.millrace.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The runs of two systems. A ratio is taken within each pair of runs, which saw the same machine.
 */
public final class Comparison {
  record Row(
      String workload,
      String figure,
      Figure.Kind kind,
      List<Double> subject,
      List<Double> baseline) {
    String title() {
      return workload + ": " + figure;
    }

    boolean hasRatio() {
      return kind == Figure.Kind.RATE || kind == Figure.Kind.COST;
    }

    Spread ratio() {
      return Spread.of(
          IntStream.range(0, subject.size())
              .mapToObj(run -> subject.get(run) / baseline.get(run))
              .toList());
    }

    /** Above 1 if the subject is better. */
    double advantage() {
      return kind == Figure.Kind.RATE ? ratio().median() : 1 / ratio().median();
    }

    /** How many runs, on both sides together, are void for the reason in this row. */
    long voidRuns() {
      return kind == Figure.Kind.VOID ? allRuns().stream().filter(value -> value > 0).count() : 0;
    }

    private List<Double> allRuns() {
      return Stream.concat(subject.stream(), baseline.stream()).toList();
    }

    String cells() {
      return switch (kind) {
        case RATE, COST ->
            "%s | %s | %s"
                .formatted(
                    Spread.of(subject),
                    Spread.of(baseline),
                    advantage() < 1 ? "**" + ratio() + "**" : ratio());
        case NOTE ->
            Spread.rounded(Spread.of(subject).median())
                + " / "
                + Spread.rounded(Spread.of(baseline).median());
        case MACHINE -> Spread.of(allRuns()) + " | same |";
        case VOID -> "%s in %s of %s runs".formatted(figure, voidRuns(), allRuns().size());
      };
    }
  }

  private final String subject;
  private final String baseline;
  private final Map<String, Row> rows = new LinkedHashMap<>();
  private final List<String> failures = new ArrayList<>();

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
              title ->
                  new Row(
                      workload,
                      figure.title(),
                      figure.kind(),
                      new ArrayList<>(),
                      new ArrayList<>()));
      row.subject().add(figure.value());
      row.baseline().add(ofBaseline.get(i).value());
    }
  }

  /** Drops the runs of a workload, and names it below the table. */
  public void fail(String workload, Exception cause) {
    rows.values().removeIf(row -> row.workload().equals(workload));
    failures.add(
        "\n%s failed: %s\n".formatted(workload, cause.toString().lines().findFirst().orElse("")));
  }

  public boolean hasFailures() {
    return !failures.isEmpty();
  }

  /** A Markdown table. The ratio is bold where the subject is behind. */
  public String table() {
    return render(List.copyOf(rows.values())) + String.join("", failures);
  }

  public String tableOf(String workload) {
    return render(rows.values().stream().filter(row -> row.workload().equals(workload)).toList());
  }

  private String render(List<Row> shown) {
    List<String> notes =
        shown.stream()
            .filter(row -> row.kind() == Figure.Kind.NOTE)
            .map(Row::figure)
            .distinct()
            .toList();
    var text = new StringBuilder("| | %s | %s | ratio |".formatted(subject, baseline));
    notes.forEach(note -> text.append(' ').append(note).append(" |"));
    text.append("\n|").append("---|".repeat(4 + notes.size())).append('\n');
    String above = null;
    for (Row row : shown) {
      if (row.kind() != Figure.Kind.NOTE && row.kind() != Figure.Kind.VOID) {
        String mark = isVoid(row.workload()) ? " (void)" : "";
        text.append("| %s%s | %s |".formatted(row.title(), mark, row.cells()));
        for (String title : notes) {
          Row note = row.workload().equals(above) ? null : rows.get(row.workload() + ": " + title);
          text.append(
              note != null && note.kind() == Figure.Kind.NOTE ? " " + note.cells() + " |" : " |");
        }
        text.append('\n');
        above = row.workload();
      }
    }
    shown.stream()
        .filter(row -> row.voidRuns() > 0)
        .forEach(row -> text.append("\n%s is void: %s.\n".formatted(row.workload(), row.cells())));
    return text.toString();
  }

  private boolean isVoid(String workload) {
    return rows.values().stream()
        .anyMatch(row -> row.workload().equals(workload) && row.voidRuns() > 0);
  }

  /** Writes {@code results.md} and {@code results.svg}. */
  public void write(Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("results.md"), table());
    List<Row> drawn =
        rows.values().stream().filter(row -> row.hasRatio() && !isVoid(row.workload())).toList();
    Files.writeString(directory.resolve("results.svg"), Chart.svg(subject, baseline, drawn));
  }
}

package io.millrace.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComparisonTest {
  private final Comparison results = new Comparison("A", "B");

  @Test
  void ratio_isTakenWithinEachPairOfRuns() {
    results.add("w", List.of(Figure.rate("MB/s", 20)), List.of(Figure.rate("MB/s", 10)));
    results.add("w", List.of(Figure.rate("MB/s", 300)), List.of(Figure.rate("MB/s", 100)));

    assertThat(results.table())
        .contains("| w: MB/s | 160 (20.0–300) | 55.0 (10.0–100) | 2.5 (2.0–3.0) |");
  }

  @Test
  void higherCost_isShownAsBehind(@TempDir Path directory) throws Exception {
    results.add("a<b", List.of(Figure.cost("ms", 4)), List.of(Figure.cost("ms", 1)));
    results.write(directory);

    assertThat(directory.resolve("results.md")).content().contains("**4.0**");
    var chart =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(directory.resolve("results.svg").toFile());
    assertThat(chart.getDocumentElement().getTextContent()).contains("a<b: ms", "4.0×");
  }

  @Test
  void notes_areColumnsOfTheFirstRow_andTheMachineHasNoRatio() {
    results.add(
        "w",
        List.of(Figure.rate("MB/s", 2), Figure.cost("ms", 1), Figure.note("idle %", 30)),
        List.of(Figure.rate("MB/s", 1), Figure.cost("ms", 1), Figure.note("idle %", 5)));
    results.add("disk", List.of(Figure.machine("MB/s", 100)), List.of(Figure.machine("MB/s", 300)));

    assertThat(results.table())
        .isEqualTo(
            """
            | | A | B | ratio | idle % |
            |---|---|---|---|---|
            | w: MB/s | 2.0 | 1.0 | 2.0 | 30.0 / 5.0 |
            | w: ms | 1.0 | 1.0 | 1.0 | |
            | disk: MB/s | 200 (100–300) | same | | |
            """);
  }

  @Test
  void oneVoidRun_marksItsWorkload_andKeepsItOutOfTheChart(@TempDir Path directory)
      throws Exception {
    List<Figure> calm = List.of(Figure.rate("MB/s", 1), Figure.voidIf(false, "no CPU was idle"));
    List<Figure> busy = List.of(Figure.rate("MB/s", 1), Figure.voidIf(true, "no CPU was idle"));
    results.add("good", calm, calm);
    results.add("bad", calm, calm);
    results.add("bad", calm, busy);
    results.write(directory);

    assertThat(results.table())
        .contains("| good: MB/s |", "| bad: MB/s (void) |")
        .endsWith("|\n\nbad is void: no CPU was idle in 1 of 4 runs.\n");
    assertThat(directory.resolve("results.svg")).content().contains("good").doesNotContain("bad");
  }

  @Test
  void failedWorkload_isNamedInsteadOfItsRuns() {
    results.add("good", List.of(Figure.cost("ms", 1)), List.of(Figure.cost("ms", 1)));
    results.add("bad", List.of(Figure.cost("ms", 1)), List.of(Figure.cost("ms", 1)));
    results.fail("bad", new IllegalStateException("no leader"));

    assertThat(results.table())
        .contains("good: ms", "bad failed", "no leader")
        .doesNotContain("bad: ms");
  }
}

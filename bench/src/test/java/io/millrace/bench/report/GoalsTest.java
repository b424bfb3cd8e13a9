package io.millrace.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GoalsTest {
  private final Goals goals = new Goals("Ours", "Theirs");

  @Test
  void medianOfTheFirstProduct_decidesAGoal() {
    goals.add("Theirs", "bytes", 9);
    goals.limit("bytes", 2);
    assertThat(goals.table()).endsWith("| bytes | | 9.0 | |\n");

    goals.add("Ours", "bytes", 1);
    goals.add("Ours", "bytes", 2);
    goals.add("Ours", "bytes", 7);
    goals.limit("bytes", 2);
    assertThat(goals.areMet()).isTrue();

    goals.add("Ours", "bytes", 7);
    assertThat(goals.areMet()).isFalse();
    assertThat(goals.table()).endsWith("| 4.5 (1.0–7.0) | 9.0 | **MISSED**: at most 2.0 |\n");
  }

  @Test
  void infiniteValue_missesItsGoalAndIsNullInJson() {
    goals.add("Ours", "cost", Double.POSITIVE_INFINITY);
    goals.limit("cost", 0.25);

    assertThat(goals.json())
        .isEqualToIgnoringWhitespace(
            """
            [{"figure": "cost", "Ours": [null], "Theirs": [], "limit": 0.25, "met": false}]
            """);
  }
}

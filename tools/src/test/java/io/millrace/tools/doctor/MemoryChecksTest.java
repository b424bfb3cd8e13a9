package io.millrace.tools.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.MemoryUse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryChecksTest {
  @ParameterizedTest
  @CsvSource({
    "producers,790,OK",
    "producers,800,WARNING",
    "producers,995,PROBLEM",
    "responses,1500,WARNING"
  })
  void budget_isAProblemOnlyIfItRefusesClients(
      String budget, long used, Finding.Severity expected) {
    assertThat(check(budget, used).severity()).isEqualTo(expected);
  }

  @Test
  void shortBudget_namesItsBrokerAndItsLargestUser() {
    assertThat(check("producers", 900).message())
        .contains("broker 2 uses 90%", "topic 'audit' with 700 B");
  }

  private static Finding check(String budget, long used) {
    return MemoryChecks.of(
            Map.of(2, List.of(new MemoryUse(budget, used, 1_000, "topic 'audit'", 700))))
        .get(0);
  }
}

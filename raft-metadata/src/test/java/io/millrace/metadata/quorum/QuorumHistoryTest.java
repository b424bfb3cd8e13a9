package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.quorum.QuorumHistory.Call;
import io.millrace.metadata.quorum.QuorumHistory.Outcome;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumHistoryTest {
  private static final Map<String, Long> STORED = Map.of("a", 1L, "b", 2L, "c", 3L);

  private final QuorumHistory history = new QuorumHistory();

  @BeforeEach
  void twoWrites() {
    history.add(new Call("a", 0, 10, 20, Outcome.APPLIED, 1));
    history.add(new Call("b", 1, 30, 40, Outcome.APPLIED, 2));
  }

  @Test
  void overlappingReadAndLateUnknownWrite_areLinearizable() {
    history.add(new Call("x", 0, 35, 50, Outcome.CONFLICT, 1));
    history.add(new Call("c", 2, 1, 2, Outcome.UNKNOWN, 0));

    assertThatCode(() -> history.check(STORED)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "x, 3, APPLIED, 4, noAcknowledgedWriteLost",
    "c, 2, REFUSED, 0, noRefusedWriteApplied",
    "c, 1, APPLIED, 3, writeFollowsItsBase",
    "x, 2, CONFLICT, 2, conflictIsReal",
    "x, 0, CONFLICT, 1, linearizable"
  })
  void wrongAnswer_isFound(String key, long base, Outcome outcome, long revision, String rule) {
    history.add(new Call(key, base, 50, 60, outcome, revision));

    assertThatThrownBy(() -> history.check(STORED)).hasMessageContaining(rule);
  }

  @Test
  void secondLeaderOfATerm_isFound() {
    history.led(7, 1);
    history.led(7, 2);

    assertThatThrownBy(() -> history.check(STORED)).hasMessageContaining("oneLeaderPerTerm");
  }

  @Test
  void voterWithAnotherEntry_isFound() {
    history.applied(2, "x");

    assertThatThrownBy(() -> history.check(STORED)).hasMessageContaining("equalAppliedLogs");
  }
}

package io.millrace.testing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AwaitTest {
  @Test
  void falseCondition_isATimeout_butMissingDataIsAFinding() {
    assertThatThrownBy(() -> Await.until("a leader", Duration.ZERO, () -> false))
        .matches(SecondAttempts::isTimeout);
    assertThatThrownBy(() -> Await.arrival("all records", Duration.ZERO, () -> false))
        .matches(failure -> !SecondAttempts.isTimeout(failure));
  }

  @Test
  void exception_endsAStrictWaitAtOnce() {
    assertThatThrownBy(() -> Await.awaitTrue(AwaitTest::fail))
        .hasMessageStartingWith("failed while");
    assertThatThrownBy(() -> Await.eventually(AwaitTest::fail))
        .hasMessageStartingWith("failed while");
    assertThatThrownBy(() -> Await.eventually(Duration.ZERO, IOException.class, AwaitTest::fail))
        .hasMessageStartingWith("not within");
  }

  private static boolean fail() throws IOException {
    throw new IOException("refused");
  }
}

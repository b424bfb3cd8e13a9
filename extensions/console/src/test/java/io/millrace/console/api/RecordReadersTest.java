package io.millrace.console.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.console.http.HttpException;
import org.junit.jupiter.api.Test;

class RecordReadersTest {
  @Test
  void thirdReader_isRefused_andFailedOnesReturnTheirTurns() {
    assertThatThrownBy(() -> holdTurns(3))
        .isInstanceOf(HttpException.class)
        .hasMessageContaining("2 requests at a time");
    assertThat(holdTurns(2)).isEqualTo(2);
  }

  private static int holdTurns(int count) {
    try {
      return count == 0 ? 0 : RecordReaders.inTurn(() -> 1 + holdTurns(count - 1));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}

package io.millrace.tools.reassign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tools.cli.CommandFailure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ThrottleTest {

  @ParameterizedTest
  @CsvSource({
    "1,1",
    "50000000,50000000",
    "2k,2048",
    "1.5M,1572864",
    "10 GB,10000000000",
    "50M,52428800",
    "50MiB/s,52428800",
    "50MB,50000000",
    "1G,1073741824"
  })
  void rate_canHaveAUnit(String text, long bytesPerSecond) {
    assertThat(Throttle.parse(text)).isEqualTo(bytesPerSecond);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "0", "0M", "-5", "1,5M", "50.000", "fast", "50Mbit", "99999999999999999999"})
  void otherText_isRefusedWithAnExample(String text) {
    assertThatThrownBy(() -> Throttle.parse(text))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("'" + text + "'")
        .hasMessageContaining("50M");
  }
}

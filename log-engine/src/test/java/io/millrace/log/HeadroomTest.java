package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The windows 40 to 43 and 80 to 83 are lulls. */
class HeadroomTest {

  private static final long MILLIS = 1_000_000;

  private static Headroom usually(int millis) {
    return Headroom.UNUSED.after(40, 100, 100 * MILLIS * 999).after(41, 100, 100 * MILLIS * millis);
  }

  @ParameterizedTest
  @CsvSource({"5,10,true", "5,11,false", "100,120,true", "100,121,false"})
  void latencyMayDouble_butRiseByAtMostTwentyMillis(int usual, int latest, boolean exists) {
    assertThat(usually(usual).after(50, 100, 100 * MILLIS * latest).existsIn(51)).isEqualTo(exists);
  }

  @Test
  void lightLoad_needsNoLull_unlessTheLullHasMadeItLight() {
    assertThat(Headroom.UNUSED.after(42, 3, 3 * MILLIS * 40).existsIn(43)).isTrue();
    assertThat(usually(5).after(42, 100, 100 * MILLIS * 1).existsIn(43)).isFalse();
  }

  @Test
  void newLoad_isNotComparedWithAnEarlierLoad() {
    assertThat(usually(100).after(90, 100, 100 * MILLIS * 5).existsIn(91)).isFalse();
  }

  @Test
  void delay_isForgottenAfterASecondWithoutWrites_orWhenTheClockGoesBack() {
    Headroom delayed = usually(5).after(50, 100, 100 * MILLIS * 500).after(51, 0, 0);

    assertThat(delayed.existsIn(54)).isFalse();
    assertThat(delayed.existsIn(55)).isTrue();
    assertThat(delayed.existsIn(10)).isTrue();
  }
}

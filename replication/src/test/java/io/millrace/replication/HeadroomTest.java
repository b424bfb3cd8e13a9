package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.Headroom.Writes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The windows 40 to 43 and 80 to 83 are lulls. */
class HeadroomTest {

  private static Writes writes(int count, int millisEach) {
    return new Writes(count, 1_000_000L * count * millisEach);
  }

  private static Headroom usually(int millis) {
    return Headroom.UNUSED.after(40, writes(100, 999)).after(41, writes(100, millis));
  }

  @ParameterizedTest
  @CsvSource({"5,10,true", "5,11,false", "100,120,true", "100,121,false"})
  void latencyMayDouble_butRiseByAtMostTwentyMillis(int usual, int latest, boolean exists) {
    assertThat(usually(usual).after(50, writes(100, latest)).existsIn(51)).isEqualTo(exists);
  }

  @Test
  void lightLoad_needsNoLull_unlessTheLullHasMadeItLight() {
    assertThat(Headroom.UNUSED.after(42, writes(3, 40)).existsIn(43)).isTrue();
    assertThat(usually(5).after(42, writes(100, 1)).existsIn(43)).isFalse();
  }

  @Test
  void newLoad_isNotComparedWithAnEarlierLoad() {
    assertThat(usually(100).after(90, writes(100, 5)).existsIn(91)).isFalse();
  }

  @Test
  void delay_isForgottenAfterASecondWithoutWrites_orWhenTheClockGoesBack() {
    Headroom delayed = usually(5).after(50, writes(100, 500)).after(51, Writes.NONE);

    assertThat(delayed.existsIn(54)).isFalse();
    assertThat(delayed.existsIn(55)).isTrue();
    assertThat(delayed.existsIn(10)).isTrue();
  }
}

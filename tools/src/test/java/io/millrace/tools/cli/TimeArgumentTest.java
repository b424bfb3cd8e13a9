package io.millrace.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentTest {

  private static final long NOW = 1_800_000_000_000L;

  @ParameterizedTest
  @CsvSource({"90s,90000", "15m,900000", "2h,7200000", "3d,259200000"})
  void age_countsBackFromNow(String text, long millis) {
    assertThat(TimeArgument.parse("--from-time", text, () -> NOW)).isEqualTo(NOW - millis);
  }

  @Test
  void instantAndEpochMillis_areTheSameTime() {
    assertThat(TimeArgument.parse("--from-time", "2026-11-22T08:00:00Z", () -> NOW))
        .isEqualTo(TimeArgument.parse("--from-time", "1795334400000", () -> NOW));
  }

  @Test
  void dateWithoutATime_isMidnight() {
    assertThat(TimeArgument.parse("--from-time", "2026-11-22", () -> NOW))
        .isEqualTo(TimeArgument.parse("--from-time", "2026-11-22T00:00", () -> NOW));
  }

  @Test
  void time_usesItsOwnZone_orElseTheGivenZone() {
    long noon = TimeArgument.parseIn(ZoneOffset.UTC, "--to-datetime", "2026-11-22T12:00:00.000");

    assertThat(noon)
        .isEqualTo(TimeArgument.parseIn(ZoneOffset.UTC, "--to-datetime", "2026-11-22T14:00+02:00"));
    assertThat(noon)
        .isEqualTo(
            TimeArgument.parseIn(ZoneOffset.ofHours(1), "--to-datetime", "2026-11-22T13:00:00"));
  }

  @Test
  void age_isRejectedAndNotSuggested_whereAnInstantIsRequired() {
    assertThatThrownBy(() -> TimeArgument.parseIn(ZoneOffset.UTC, "--to-datetime", "15m"))
        .hasMessageContaining("epoch milliseconds")
        .hasMessageNotContaining("age");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "yesterday", "15", "-5m", "2026-13-01T00:00:00Z"})
  void invalidTime_namesTheFlagAndTheValidFormats(String text) {
    assertThatThrownBy(() -> TimeArgument.parse("--from-time", text, () -> NOW))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("--from-time")
        .hasMessageContaining("15m");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-11-22 08:00",
        " 2026/11/22 8:00:00 ",
        "20261122080000",
        "20261122T080000Z",
        "1795334400",
        "1795334400.000",
        "2026-11-22 09:00:00 +0100",
        "2026-11-22 08:00:00,000 UTC"
      })
  void usualSpellings_areTheSameInstant(String text) {
    assertThat(TimeArgument.parseIn(ZoneOffset.UTC, "--before", text))
        .isEqualTo(1_795_334_400_000L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "01/02/2026",
        "2026112208",
        "202611220800",
        "20261322080000",
        "2026-02-30",
        "1795334400000000",
        "1M",
        "1h30",
        "1.000s",
        "999999999999999w"
      })
  void ambiguousOrImpossibleTime_isRefused(String text) {
    assertThatThrownBy(() -> TimeArgument.parse("--before", text, () -> NOW))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1h30m", "1h 30min", "1.5h", "90 minutes", "PT1H30M", "5400000ms"})
  void usualSpellings_areTheSameDuration(String text) {
    assertThat(TimeArgument.durationMillis("--delay", text)).isEqualTo(5_400_000);
  }
}

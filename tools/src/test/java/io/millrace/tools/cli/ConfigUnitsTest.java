package io.millrace.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigUnitsTest {
  @ParameterizedTest
  @CsvSource({
    "retention.ms, 7d, 604800000",
    "retention.ms, 1h30min, 5400000",
    "retention.bytes, 10GiB, 10737418240",
    "retention.bytes, 10GB, 10000000000",
    "segment.bytes, 1.5MiB, 1572864",
    "log.cleaner.dedupe.buffer.size, 128MiB, 134217728",
    "leader.replication.throttled.rate, 50MB/s, 50000000"
  })
  void valueWithAUnit_isShownAsItWasTyped(String key, String typed, String number) {
    assertThat(ConfigUnits.parse(key, typed)).isEqualTo(number);
    assertThat(ConfigUnits.show(key, number)).isEqualTo(number + " (" + typed + ")");
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, -1",
    "retention.ms, 0",
    "retention.ms, 1001",
    "retention.ms, 9223372036854775807",
    "max.message.bytes, 1048588",
    "group.max.size, 1024",
    "flush.messages, 10k",
    "log.cleaner.io.max.bytes.per.second, 1.7976931348623157E308"
  })
  void otherValues_areUnchanged(String key, String value) {
    assertThat(ConfigUnits.parse(key, value)).isEqualTo(value);
    assertThat(ConfigUnits.show(key, value)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, 6M",
    "retention.ms, 10GiB",
    "retention.ms, -1d",
    "retention.ms, 1.000s",
    "retention.ms, 999999999999999d",
    "retention.bytes, 7d",
    "retention.bytes, 1.500MB",
    "retention.bytes, '1,5GB'",
    "retention.bytes, 99999999TiB",
    "retention.bytes, 1MB/s",
    "leader.replication.throttled.rate, 100Mb/s"
  })
  void wrongOrAmbiguousUnit_isRefused(String key, String value) {
    assertThatThrownBy(() -> ConfigUnits.parse(key, value))
        .hasMessageStartingWith(key + "=" + value + " is not allowed");
  }
}

package io.millrace.server.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.common.concurrent.ManualClock;
import io.millrace.log.DiskMeter;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JournalCompressionRuleTest {

  @ParameterizedTest
  @CsvSource({
    "10, true, 0.5, true",
    "1, true, 0.5, false",
    "10, false, 0.5, false",
    "10, true, 0.97, false"
  })
  void compresses_onlyOnASlowDisk_whenAllowed_andWithSpareCpu(
      int passMillis, boolean isAllowed, double cpuLoad, boolean compresses) {
    ManualClock clock = new ManualClock(0);
    DiskMeter disk = new DiskMeter(clock);
    var rule = new JournalCompressionRule(() -> isAllowed, () -> cpuLoad, clock);

    boolean hasCompressed = false;
    for (int i = 0; i < 400; i++) {
      clock.advanceMillis(10);
      disk.flushed(1 << 20, 0, TimeUnit.MILLISECONDS.toNanos(passMillis), false);
      hasCompressed |= rule.test(disk);
    }

    assertThat(hasCompressed).isEqualTo(compresses);
  }

  @Test
  void systemCpuLoad_isAvailable() {
    assertThat(JournalCompressionRule.systemCpuLoad()).isBetween(0.0, 1.0);
  }
}

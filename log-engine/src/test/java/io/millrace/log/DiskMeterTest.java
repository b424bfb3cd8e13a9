package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.common.concurrent.ManualClock;
import io.millrace.common.concurrent.ManualLoop;
import io.millrace.log.DiskMeter.Work;
import io.millrace.log.simulated.Batches;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DiskMeterTest {

  private static final long MILLIS = 1_000_000;

  private final ManualClock clock = new ManualClock(0);
  private final DiskMeter meter = new DiskMeter(clock);

  @Test
  void bytesOfOtherWork_areNotThoseOfProducers() {
    for (int i = 0; i < 30; i++) {
      clock.advanceMillis(100);
      meter.count(Work.PRODUCERS, 3_000);
      meter.flushed(1_000, 0, MILLIS, false);
      meter.flushed(2_000, 4, MILLIS, false);
      meter.count(Work.CATCH_UP, 500);
      meter.count(Work.READERS, 200);
    }

    assertThat(meter.lastSecond()).isEqualTo(new DiskThroughput(10_000, 20_000, 40, 7_000, false));
  }

  @Test
  void oneStall_makesNoBottleneck() {
    meter.flushed(1 << 20, 0, 5_000 * MILLIS, true);

    for (int i = 0; i < 300; i++) {
      clock.advanceMillis(10);
      meter.flushed(1 << 20, 0, MILLIS, false);
      assertThat(meter.isBottleneck()).isFalse();
    }
  }

  @Test
  void lastingPressure_makesABottleneck_whichOutlastsIt() {
    for (int i = 0; i < 200; i++) {
      clock.advanceMillis(10);
      meter.flushed(1 << 20, 0, 10 * MILLIS, false);
    }
    clock.advanceMillis(10_000);
    assertThat(meter.isBottleneck()).isTrue();

    clock.advanceMillis(15_000);
    assertThat(meter.isBottleneck()).isFalse();
  }

  @Test
  void parallelPasses_countTheirTimeOnce() {
    for (int i = 0; i < 300; i++) {
      clock.advanceMillis(100);
      for (int pass = 0; pass < 12; pass++) {
        meter.flushed(1 << 20, 1, 30 * MILLIS, true);
      }
    }

    assertThat(meter.lastSecond().isSaturated()).isFalse();
  }

  @Test
  void saturation_isReportedAfterHalfAMinute_andOutlastsAPause() {
    saturate(30);
    assertThat(meter.lastSecond().isSaturated()).isTrue();
    assertThat(meter.lastingSaturation()).isNull();

    saturate(5);
    clock.advanceMillis(10_000);
    assertThat(meter.lastingSaturation()).isNotNull();

    clock.advanceMillis(10_000);
    assertThat(meter.lastingSaturation()).isNull();
  }

  @Test
  void saturatedDisk_hasNoHeadroom_soMovesDoNotDisturbATrialOfFlushes() {
    saturate(5);

    for (int second = 0; second < 20; second++) {
      saturate(1);
      assertThat(meter.hasHeadroom()).isFalse();
    }
  }

  @Test
  void backgroundWork_restsOnlyWhileOthersNeedTheDisk() {
    assertThat(meter.restNanos(MILLIS)).isZero();

    meter.flushed(1 << 20, 0, 100 * MILLIS, false);
    assertThat(meter.restNanos(MILLIS)).isEqualTo(3 * MILLIS);
    assertThat(meter.restNanos(5_000 * MILLIS)).isEqualTo(1_000 * MILLIS);

    clock.advanceMillis(1_000);
    assertThat(meter.restNanos(MILLIS)).isZero();

    meter.count(Work.CATCH_UP, 1);
    assertThat(meter.restNanos(MILLIS)).isEqualTo(3 * MILLIS);
  }

  @ParameterizedTest
  @EnumSource
  void slowFlush_causesPressure_onlyIfItHasRecordsOfProducers(Work work) {
    LogFixture fixture = new LogFixture();
    fixture.log.appendAsFollower(Batches.of(0, "x".repeat(200_000)), work);
    ManualLoop.runAll(fixture.appendLoop);
    fixture.clock.advanceMillis(100);
    fixture.run();

    assertThat(fixture.log.durableEndOffset()).isEqualTo(1);
    assertThat(fixture.log.meter().isActive(work)).isTrue();
    assertThat(fixture.log.meter().pressure()).isEqualTo(work == Work.PRODUCERS ? 1 : 0);
  }

  private void saturate(int seconds) {
    for (int i = 0; i < 10 * seconds; i++) {
      clock.advanceMillis(100);
      meter.flushed(5 << 20, 0, 100 * MILLIS, true);
    }
  }
}

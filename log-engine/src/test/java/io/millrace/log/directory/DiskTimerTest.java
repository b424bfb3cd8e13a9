package io.millrace.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrent.ManualClock;
import io.millrace.concurrent.ManualLoop;
import io.millrace.log.DiskDelay;
import org.junit.jupiter.api.Test;

class DiskTimerTest {
  private final ManualClock clock = new ManualClock(0);
  private final DiskTimer timer = new DiskTimer(clock, new ManualLoop(), 2);

  @Test
  void unfinishedFlush_showsWhileOthersEnd() {
    timer.passBegins(2, 0);
    clock.advanceMillis(2);
    timer.flushed(0);
    timer.shareEnded(0);
    clock.advanceMillis(498);

    assertThat(timer.sample("d")).isEqualTo(new DiskDelay("d", 2_000_000, 500_000_000));
  }

  @Test
  void waitBeforeARetry_doesNotCount() {
    timer.passBegins(1, 0);
    timer.shareEnded(0);
    clock.advanceMillis(500);
    timer.flushed(0);

    assertThat(timer.sample("d").nanos()).isZero();
  }

  @Test
  void largeFlush_mayTakeLong() {
    timer.passBegins(1, 20_000_000);
    clock.advanceMillis(900);
    timer.flushed(0);
    timer.shareEnded(0);

    assertThat(timer.sample("d").nanos()).isZero();
    assertThat(timer.sample("d").nanos()).isEqualTo(DiskDelay.IDLE);
  }

  @Test
  void blockedAppendLoop_countsAsAnUnfinishedWrite() {
    clock.advanceMillis(1_000);
    assertThat(timer.sample("d").pendingNanos()).isZero();

    clock.advanceMillis(3_000);
    assertThat(timer.sample("d").pendingNanos()).isEqualTo(3_000_000_000L);
  }
}

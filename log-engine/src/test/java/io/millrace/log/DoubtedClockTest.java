package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiry in a log whose wall clock is wrong, and whose broker knows that. */
class DoubtedClockTest {
  private static final long DAY = Duration.ofDays(1).toMillis();

  private static void pass(LogFixture fixture, long millis) {
    fixture.log.setHighWatermark(fixture.log.logEndOffset());
    fixture.clock.advanceMillis(millis);
    for (int round = 0; round < 4; round++) {
      fixture.clock.advanceMillis(300_000);
      fixture.run();
    }
  }

  @Test
  void retention_goesByTheTrueTime() {
    LogFixture fixture = new LogFixture();
    fixture.append("a");
    fixture.clock.setKnownError(30 * DAY);
    pass(fixture, 6 * DAY);

    assertThat(fixture.values()).containsExactly("a");
    pass(fixture, DAY);
    assertThat(fixture.values()).isEmpty();
  }

  @Test
  void recordsDatedByTheDoubtedClock_expireWhenTheirRetentionHasPassed() {
    LogFixture fixture =
        new LogFixture("message.timestamp.type", "LogAppendTime", "segment.bytes", "100");
    fixture.clock.setKnownError(21 * DAY);
    List.of("a", "b", "c").forEach(fixture::append);
    pass(fixture, 0);
    pass(fixture, 6 * DAY);
    fixture.append("d");
    assertThat(fixture.values()).containsExactly("a", "b", "c", "d");

    pass(fixture, DAY);
    assertThat(fixture.values()).containsExactly("d");
  }

  @ParameterizedTest
  @ValueSource(strings = {"retention.ms", "retention.bytes"})
  void follower_removesOnlyWhatItsLeaderHasRemoved(String limit) {
    LogFixture fixture = new LogFixture(limit, "1", "segment.bytes", "100");
    fixture.log.followLogStart(true);
    List.of("a", "b", "c").forEach(fixture::append);
    pass(fixture, DAY);
    assertThat(fixture.values()).containsExactly("a", "b", "c");

    fixture.log.advanceLogStart(3);
    pass(fixture, 0);
    assertThat(fixture.log.sizeInBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {-30, 30})
  void tombstone_livesItsFullTime(int errorDays) {
    LogFixture fixture = new LogFixture("cleanup.policy", "compact", "segment.bytes", "100");
    fixture.clock.advanceMillis(100 * DAY);
    CompactedLog.put(fixture, "key", null);
    fixture.append("closes the segment");
    fixture.clock.setKnownError(Math.min(0, errorDays) * DAY);
    pass(fixture, 0); // sets the horizon
    fixture.clock.setKnownError(Math.max(0, errorDays) * DAY);
    pass(fixture, DAY / 2);
    assertThat(firstBatchCount(fixture)).isOne();
    pass(fixture, DAY);
    assertThat(firstBatchCount(fixture)).isZero();
  }

  private static int firstBatchCount(LogFixture fixture) {
    List<Integer> counts = new ArrayList<>();
    fixture.read(
        0,
        records -> {
          records.batches().forEach(batch -> counts.add(batch.recordCount()));
          records.release();
        });
    return counts.get(0);
  }
}

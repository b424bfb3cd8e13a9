package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrent.ManualClock;
import io.millrace.log.TopicPartitionId;
import io.millrace.protocol.Uuid;
import io.millrace.replication.follower.CopyLimit;
import org.junit.jupiter.api.Test;

class MovePaceTest {

  private static final TopicPartitionId MOVED = new TopicPartitionId(new Uuid(1, 2), "t", 0);
  private static final int FETCH_MS = 10;

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);

  @Test
  void slowFetchesMakeLongerRests() {
    MovePace pace = new MovePace(CopyLimit.NONE, clock, () -> 1);
    assertThat(restAfterFetch(pace, 10)).isEqualTo(30);
    assertThat(restAfterFetch(pace, 100)).isEqualTo(300);
    assertThat(restAfterFetch(pace, 10_000)).isEqualTo(1_000);
  }

  @Test
  void moreLeadersMakeLongerRests() {
    assertThat(restAfterFetch(new MovePace(CopyLimit.NONE, clock, () -> 3), 10)).isEqualTo(90);
  }

  @Test
  void limitOfTheOperator_canOnlySlowTheCopyDown() {
    assertThat(restAfterFetch(new MovePace(limit(5), clock, () -> 1), FETCH_MS))
        .isEqualTo(3 * FETCH_MS);
    assertThat(restAfterFetch(new MovePace(limit(500), clock, () -> 1), FETCH_MS)).isEqualTo(500);
    assertThat(new MovePace(limit(5), clock, () -> 1).bytesPerFetch(MOVED)).isEqualTo(1_000);
    assertThat(new MovePace(CopyLimit.NONE, clock, () -> 1).bytesPerFetch(MOVED))
        .isEqualTo(1 << 20);
  }

  /** Milliseconds between the end of a fetch that takes this long and the next one. */
  private long restAfterFetch(MovePace pace, int fetchMs) {
    assertThat(pace.waitNanos(MOVED)).isZero();
    clock.advanceMillis(fetchMs);
    pace.copied(MOVED, 1_000);
    int rest = 0;
    while (pace.waitNanos(MOVED) > 0) {
      clock.advanceMillis(1);
      rest++;
    }
    return rest;
  }

  /** Allows a fetch this long after the last one. */
  private CopyLimit limit(int millis) {
    return new CopyLimit() {
      private long nextNanos = clock.monotonicNanos();

      @Override
      public long waitNanos(TopicPartitionId id) {
        return Math.max(0, nextNanos - clock.monotonicNanos());
      }

      @Override
      public int bytesPerFetch(TopicPartitionId id) {
        return 1_000;
      }

      @Override
      public void copied(TopicPartitionId id, long bytes) {
        nextNanos = clock.monotonicNanos() + millis * 1_000_000L;
      }
    };
  }
}

package io.millrace.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.follower.FetchTarget.Purpose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CopyProgressTest {

  private boolean throttled;
  private final CopyProgress progress = new CopyProgress(1_000, () -> throttled);

  /** After a fetch with 10 offsets and 100 bytes. */
  private Purpose next(Purpose now, long missingOffsets) {
    return progress.next(now, 10, 100, missingOffsets);
  }

  @Test
  void replicaFollows_whenOneFetchIsLeft_andCatchesUpAgain_whenSeveralAre() {
    progress.setSlowest(Purpose.MOVE);
    assertThat(next(Purpose.MOVE, 101)).isEqualTo(Purpose.MOVE);
    assertThat(next(Purpose.URGENT_MOVE, 101)).isEqualTo(Purpose.URGENT_MOVE);
    assertThat(next(Purpose.CATCH_UP, 101)).isEqualTo(Purpose.CATCH_UP);
    assertThat(next(Purpose.MOVE, 100)).isEqualTo(Purpose.FOLLOW);
    assertThat(next(Purpose.FOLLOW, 400)).isEqualTo(Purpose.FOLLOW);
    progress.setSlowest(Purpose.CATCH_UP);
    assertThat(next(Purpose.FOLLOW, 401)).isEqualTo(Purpose.CATCH_UP);
  }

  @Test
  void throttledReplica_followsOnlyWhenNothingIsMissing() {
    throttled = true;

    progress.setSlowest(Purpose.MOVE);
    assertThat(next(Purpose.MOVE, 1)).isEqualTo(Purpose.MOVE);
    progress.setSlowest(Purpose.CATCH_UP);
    assertThat(next(Purpose.CATCH_UP, 1)).isEqualTo(Purpose.CATCH_UP);
    assertThat(next(Purpose.CATCH_UP, 0)).isEqualTo(Purpose.FOLLOW);
    assertThat(next(Purpose.FOLLOW, 1)).isEqualTo(Purpose.FOLLOW);
  }

  @Test
  void fetchWithoutRecords_changesNothing_unlessNothingIsMissing() {
    assertThat(progress.next(Purpose.MOVE, 0, 0, 1)).isEqualTo(Purpose.MOVE);
    assertThat(progress.next(Purpose.FOLLOW, 0, 0, 1_000_000)).isEqualTo(Purpose.FOLLOW);
    assertThat(progress.next(Purpose.MOVE, 0, 0, 0)).isEqualTo(Purpose.FOLLOW);
  }

  /** Copies 10 offsets with each of 100 fetches, while a burst arrives before every tenth. */
  private Purpose afterRound(Purpose start, int offsetsPerBurst) {
    Purpose purpose = start;
    long missing = 10_000;
    for (int fetch = 1; fetch <= 100; fetch++) {
      missing += (fetch % 10 == 0 ? offsetsPerBurst : 0) - 10;
      purpose = progress.next(purpose, 10, 100, missing);
    }
    return purpose;
  }

  @Test
  void moveThatGainsOnProducers_keepsItsPace() {
    progress.setSlowest(Purpose.MOVE);

    assertThat(afterRound(Purpose.MOVE, 70)).isEqualTo(Purpose.MOVE);
  }

  @ParameterizedTest
  @ValueSource(ints = {80, 130})
  void moveThatHardlyGainsOnProducers_becomesUrgent_andThenHasNoPauses(int offsetsPerBurst) {
    progress.setSlowest(Purpose.MOVE);

    assertThat(afterRound(Purpose.MOVE, offsetsPerBurst)).isEqualTo(Purpose.URGENT_MOVE);
    assertThat(afterRound(Purpose.URGENT_MOVE, offsetsPerBurst)).isEqualTo(Purpose.CATCH_UP);
  }

  @Test
  void move_slowsDownAgainWhenProducersPause() {
    progress.setSlowest(Purpose.MOVE);

    assertThat(afterRound(Purpose.CATCH_UP, 50)).isEqualTo(Purpose.CATCH_UP);
    assertThat(afterRound(Purpose.CATCH_UP, 0)).isEqualTo(Purpose.URGENT_MOVE);
    assertThat(afterRound(Purpose.URGENT_MOVE, 0)).isEqualTo(Purpose.MOVE);
  }

  @Test
  void throttledMove_doesNotCountAsOutrun() {
    progress.setSlowest(Purpose.MOVE);
    throttled = true;

    assertThat(afterRound(Purpose.MOVE, 500)).isEqualTo(Purpose.MOVE);
  }

  @Test
  void move_staysUrgentWhileACopyIsMissing() {
    progress.setSlowest(Purpose.URGENT_MOVE);

    assertThat(afterRound(Purpose.MOVE, 0)).isEqualTo(Purpose.URGENT_MOVE);
  }
}

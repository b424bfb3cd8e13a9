package io.millrace.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.follower.FetchTarget.Purpose;
import org.junit.jupiter.api.Test;

class CopyProgressTest {

  private boolean throttled;
  private final CopyProgress progress = new CopyProgress(1_000, () -> throttled);

  /** After a fetch with 10 offsets and 100 bytes. */
  private Purpose next(Purpose now, long missingOffsets) {
    return progress.next(now, 10, 100, missingOffsets);
  }

  @Test
  void replicaFollows_whenOneFetchIsLeft_andCatchesUpAgain_whenSeveralAre() {
    assertThat(next(Purpose.MOVE, 101)).isEqualTo(Purpose.MOVE);
    assertThat(next(Purpose.URGENT_MOVE, 101)).isEqualTo(Purpose.URGENT_MOVE);
    assertThat(next(Purpose.CATCH_UP, 101)).isEqualTo(Purpose.CATCH_UP);
    assertThat(next(Purpose.MOVE, 100)).isEqualTo(Purpose.FOLLOW);
    assertThat(next(Purpose.FOLLOW, 400)).isEqualTo(Purpose.FOLLOW);
    assertThat(next(Purpose.FOLLOW, 401)).isEqualTo(Purpose.CATCH_UP);
  }

  @Test
  void throttledReplica_followsOnlyWhenNothingIsMissing() {
    throttled = true;

    assertThat(next(Purpose.MOVE, 1)).isEqualTo(Purpose.MOVE);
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

  @Test
  void moveThatCannotKeepUpWithProducers_becomesUrgent_andThenHasNoPauses() {
    long missing = 10_000;
    for (int burst = 0; burst < 20; burst++) { // now and then more arrives than is copied
      assertThat(next(Purpose.MOVE, missing += 10)).isEqualTo(Purpose.MOVE);
      assertThat(next(Purpose.MOVE, missing -= 15)).isEqualTo(Purpose.MOVE);
    }
    Purpose purpose = Purpose.MOVE;
    for (int i = 0; i < 12; i++) {
      purpose = next(purpose, missing += 10);
    }
    assertThat(purpose).isEqualTo(Purpose.URGENT_MOVE);
    for (int i = 0; i < 10; i++) {
      purpose = next(purpose, missing += 10);
    }
    assertThat(purpose).isEqualTo(Purpose.CATCH_UP);
  }
}

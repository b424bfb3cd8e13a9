package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader has one record of epoch 0, its followers have five. Only broker 2 is in sync. */
class TruncationGuardTest {
  private final Fixture node = new Fixture();

  @BeforeEach
  void lead() {
    node.state(1, 0, 0, 1);
    node.produce(1, "a");
    node.runAll();
    node.state(1, 4, 1, 1, 2);
  }

  private boolean isToldToTruncate(int follower, long highWatermark) {
    ReadResult result =
        node.partition.read(
            ReadRequest.ofFollower(follower, 0, 0, 4, 5, 0, 0, 1_000, true), highWatermark);
    node.runAll();
    return result.diverging() != null;
  }

  @Test
  void uncommittedRecords_areTruncated() {
    assertThat(isToldToTruncate(2, 1)).isTrue();
    assertThat(isToldToTruncate(3, 1)).isTrue();
  }

  @Test
  void leaderWithoutCommittedRecords_leavesService() {
    assertThat(isToldToTruncate(2, 5)).isFalse();
    assertThat(node.log.isOffline()).isTrue();
    assertThat(node.log.damage()).contains("up to offset 5");
  }

  @Test
  void replicaOutOfSync_keepsItsRecordsUntilTheElectableOnesAgreeWithTheLeader() {
    assertThat(isToldToTruncate(3, 5)).isFalse();

    node.fetch(2, 1, 4, 0);

    assertThat(isToldToTruncate(3, 5)).isTrue();
  }
}

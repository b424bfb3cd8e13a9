package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.ErrorCode;
import java.io.IOException;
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
  void damageWhereTheLeadersEpochEnds_truncatesNoElectableFollower() throws IOException {
    var forgotten = ReadRequest.ofFollower(2, 0, 0, 4, 1, 1, 0, 1_000, true);
    assertThat(node.partition.read(forgotten, 0).diverging()).isNotNull();
    node.produce(1, "b");
    node.runAll();
    node.append.execute(
        () -> {
          node.log.truncateTo(1); // empties the cache
          node.log.startEpoch(4);
        });
    node.runAll();

    node.disk.corrupt(
        Fixture.ID.directoryName() + "/00000000000000000000.log", node.log.sizeInBytes() - 1);

    assertThat(node.partition.read(forgotten, 0).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    assertThat(node.fetch(3, 1, 4, 1).diverging()).as("out of sync").isNotNull();
  }

  @Test
  void replicaOutOfSync_keepsItsRecordsUntilTheElectableOnesAgreeWithTheLeader() {
    assertThat(isToldToTruncate(3, 5)).isFalse();

    node.fetch(2, 1, 4, 0);

    assertThat(isToldToTruncate(3, 5)).isTrue();
  }
}

package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.concurrent.ManualClock;
import io.millrace.concurrent.ManualLoop;
import io.millrace.log.LogConfig;
import io.millrace.log.LogDirectory;
import io.millrace.log.LogManager;
import io.millrace.log.LogManagerConfig;
import io.millrace.log.SetAsideLog;
import io.millrace.log.TopicPartitionId;
import io.millrace.log.directory.DirectoryLogManager;
import io.millrace.log.simulated.Batches;
import io.millrace.log.simulated.SimulatedStorage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigsImage;
import io.millrace.metadata.image.Loss;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.PersistentMap;
import io.millrace.metadata.image.Purge;
import io.millrace.metadata.image.Reassignment;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.image.TopicsImage;
import io.millrace.protocol.Uuid;
import io.millrace.store.MemoryStore;
import java.util.List;
import org.junit.jupiter.api.Test;

class ErasureGateTest {
  private static final Uuid PURGED = new Uuid(7, 7);

  private final MemoryStore store = new MemoryStore(new ManualClock(0));
  private final ErasureGate gate =
      gate(
          TopicsImage.EMPTY.withPurged(
              PersistentMap.<Uuid, Purge>empty().with(PURGED, new Purge(1, List.of(1)))));

  private static ErasureGate gate(TopicsImage topics) {
    return new ErasureGate(
        new MetadataImage(1, 1, ClusterImage.EMPTY, topics, ConfigsImage.EMPTY, 0));
  }

  private static boolean hasMoved(int leader, int broker) {
    var state =
        new PartitionImage(
            0, List.of(1, 2, 3), List.of(1), leader, 0, 0, null, List.of(2), List.of());
    var topic = new TopicImage(Fixture.ID.topicId(), Fixture.ID.topic(), List.of(state));
    return gate(TopicsImage.EMPTY.with(topic)).hasMoved(Fixture.ID, broker);
  }

  @Test
  void replica_hasMovedOnlyIfAnotherLeads_andItCannotBeElected() {
    assertThat(hasMoved(1, 3)).isTrue();
    assertThat(hasMoved(1, 2)).as("eligible").isFalse();
    assertThat(hasMoved(1, 1)).as("in sync").isFalse();
    assertThat(hasMoved(PartitionImage.NO_LEADER, 3)).isFalse();
  }

  @Test
  void uncleanElection_isFollowedByReplicasInSync_andByTheTargetsOfLaterMoves() {
    var unsettled =
        new PartitionImage(0, List.of(1, 2), List.of(1), 1, 5, 0).withLoss(Loss.since(5));
    var settled = unsettled.withReplicas(List.of(1), List.of(1), 1, null);
    var move = new Reassignment(List.of(1), List.of(1, 3));

    assertThat(ErasureGate.followedEpoch(unsettled, 1)).isEqualTo(5);
    assertThat(ErasureGate.followedEpoch(unsettled, 2)).isZero();
    assertThat(
            ErasureGate.followedEpoch(
                unsettled.withReplicas(List.of(1, 3), List.of(1), 1, move), 3))
        .isZero();
    assertThat(
            ErasureGate.followedEpoch(settled.withReplicas(List.of(1, 3), List.of(1), 1, move), 3))
        .isEqualTo(5);
  }

  @Test
  void purge_erasesAllPagesOfItsTopic_andNoOtherObject() {
    String other = "topics/" + Fixture.ID.topicId() + "/0";
    store.overwrite(other, new byte[1]);
    for (int i = 0; i < 20; i++) {
      store.overwrite("topics/" + PURGED + "/" + i, new byte[1]);
    }

    assertThat(gate.eraseObjects(store, PURGED)).isCompletedWithValue(20L);
    assertThatIllegalStateException()
        .isThrownBy(() -> gate.eraseObjects(store, Fixture.ID.topicId()));
    assertThat(store.keys()).containsExactly(other);
  }

  @Test
  void failureOfTheStore_failsThePurge() {
    store.faults((operation, key) -> MemoryStore.Fault.FAIL);

    assertThat(gate.eraseObjects(store, PURGED)).isCompletedExceptionally();
  }

  @Test
  void move_erasesTheLogThatWasSetAsideForItsPartition_andNoOther() {
    ManualClock clock = new ManualClock(0);
    ManualLoop append = new ManualLoop("append", clock);
    ManualLoop flush = new ManualLoop("flush", clock);
    LogManager logs =
        DirectoryLogManager.open(
            LogManagerConfig.DEFAULT,
            List.of(new LogDirectory(new SimulatedStorage("disk"), append, flush)),
            clock);
    var otherPartition = new TopicPartitionId(Fixture.ID.topicId(), Fixture.ID.topic(), 1);
    var otherTopic = new TopicPartitionId(new Uuid(3, 3), "other", 0);
    for (TopicPartitionId id : List.of(Fixture.ID, otherPartition, otherTopic)) {
      logs.getOrCreate(id, LogConfig.DEFAULT).appendAsFollower(Batches.ofLeader(0, 1, 0, "a"));
      ManualLoop.runAll(append, flush);
      logs.keep(id);
    }
    var state = new PartitionImage(0, List.of(2), List.of(2), 2, 0, 0);
    var moved = new TopicImage(Fixture.ID.topicId(), Fixture.ID.topic(), List.of(state));

    gate(TopicsImage.EMPTY.with(moved)).eraseMovedLog(logs, Fixture.ID, 1);
    ManualLoop.runAll(append, flush);

    assertThat(logs.setAsideLogs())
        .extracting(SetAsideLog::id)
        .containsExactlyInAnyOrder(otherPartition, otherTopic);
  }
}

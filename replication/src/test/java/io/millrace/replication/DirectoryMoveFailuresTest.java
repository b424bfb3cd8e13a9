package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrent.EventLoop;
import io.millrace.concurrent.ManualClock;
import io.millrace.concurrent.ManualLoop;
import io.millrace.log.JournalConfig;
import io.millrace.log.LogConfig;
import io.millrace.log.LogDirectory;
import io.millrace.log.LogManager;
import io.millrace.log.LogManagerConfig;
import io.millrace.log.LogRead;
import io.millrace.log.TopicPartitionId;
import io.millrace.log.directory.DirectoryLogManager;
import io.millrace.log.simulated.Batches;
import io.millrace.log.simulated.SimulatedStorage;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigsImage;
import io.millrace.metadata.image.MetadataDelta;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.PersistentMap;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.image.TopicsImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.record.MemoryRecords;
import io.millrace.replication.follower.LeaderEndpoint;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A move to another disk of the same broker that fails leaves the replica whole. */
class DirectoryMoveFailuresTest {
  private static final TopicPartitionId ID = Fixture.ID;

  @Test
  void impossibleMove_isRefusedWithItsReason() {
    Broker broker = new Broker();
    broker.target.limitBytes(broker.target.usedBytes() + 1);

    assertThat(broker.move(0, "unknown")).isEqualTo(ErrorCode.LOG_DIR_NOT_FOUND);
    assertThat(broker.move(1, "target")).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);
    assertThat(broker.move(0, "target")).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    broker.loop.room(0);
    assertThat(broker.move(0, "target")).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
  }

  @ParameterizedTest
  @CsvSource({"source,CHANGE", "source,READ", "target,CHANGE", "target,OPEN"})
  void diskErrorAtAnyStep_losesNoAcknowledgedRecord(String failing, SimulatedStorage.Access access)
      throws IOException {
    for (int step = 0; ; step++) {
      Broker broker = new Broker();
      SimulatedStorage disk = failing.equals("source") ? broker.source : broker.target;
      disk.failOnce(access, step);

      broker.move(0, "target");
      boolean isPastTheEnd = disk.cancelFailure();
      List<String> acknowledged = broker.produce("c") ? List.of("a", "b", "c") : List.of("a", "b");

      assertThat(broker.valuesAfterAPowerCut()).as("step %d", step).containsSequence(acknowledged);
      if (isPastTheEnd) {
        assertThat(step).isPositive();
        assertThat(acknowledged).contains("c");
        assertThat(broker.source.exists(ID.directoryName())).isFalse();
        return;
      }
    }
  }

  /** Leads the only replica of a partition, whose two records are on the source disk. */
  private static final class Broker implements FetcherSource {
    final ManualClock clock = new ManualClock(1_700_000_000_000L);
    final ManualLoop loop = new ManualLoop("broker", clock);
    final SimulatedStorage source = new SimulatedStorage("source");
    final SimulatedStorage target = new SimulatedStorage("target");
    private final LogManager logs;
    private final PartitionRegistry registry;

    Broker() {
      LogManager earlier = open(source);
      earlier
          .getOrCreate(ID, LogConfig.DEFAULT)
          .appendAsLeader(Batches.of(clock.wallMillis(), "a", "b"), 0);
      earlier.shutdown();
      loop.run();

      logs = open(source, target);
      PartitionImage partition = new PartitionImage(0, List.of(1), List.of(1), 1, 1, 1);
      MetadataImage image =
          new MetadataImage(
              1,
              1,
              new ClusterImage(
                  "c", PersistentMap.<Integer, BrokerImage>empty().with(1, Fixture.broker(1, 11))),
              TopicsImage.EMPTY.with(new TopicImage(ID.topicId(), ID.topic(), List.of(partition))),
              ConfigsImage.EMPTY,
              0);
      ReplicaContext context =
          new ReplicaContext(
              1,
              clock,
              ReplicationConfig.DEFAULT,
              new TopicSettings(1, () -> image, Map.of()),
              () -> image,
              () -> 11,
              () -> BrokerStanding.CONFIRMED,
              proposal -> new CompletableFuture<>());
      registry = new PartitionRegistry(context, logs, loop, this);
      registry.onImage(
          new MetadataDelta(
              MetadataImage.EMPTY, List.of(), List.of(), List.of(), Set.of(), Set.of()),
          image);
      loop.run();
    }

    private LogManager open(SimulatedStorage... disks) {
      return DirectoryLogManager.open(
          LogManagerConfig.DEFAULT.with(new JournalConfig(64 << 10, 0)),
          Stream.of(disks).map(disk -> new LogDirectory(disk, loop, loop)).toList(),
          clock);
    }

    ErrorCode move(int partition, String directory) {
      return await(registry.moveTo(ID.topic(), partition, directory));
    }

    /** Returns whether the record was acknowledged. */
    boolean produce(String value) {
      ReplicatedPartition replica = registry.partition(ID.topicId(), 0);
      return replica != null
          && await(replica.append(Batches.of(clock.wallMillis(), value), (short) -1, 1_000, -1))
                  .error()
              == ErrorCode.NONE;
    }

    private <T> T await(CompletableFuture<T> answer) {
      if (!answer.isDone()) {
        loop.advanceMillis(5_000);
      }
      assertThat(answer).isDone();
      return answer.join();
    }

    List<String> valuesAfterAPowerCut() {
      source.crash();
      target.crash();
      logs.abandon();
      loop.clear();
      LogManager restarted = open(source, target);
      LogRead read =
          restarted.getOrCreate(ID, LogConfig.DEFAULT, false).read(0, 1_000, Long.MAX_VALUE, true);
      restarted.abandon();
      return Batches.values((MemoryRecords) ((LogRead.Data) read).records());
    }

    @Override
    public EventLoop loopFor(int leaderId) {
      return loop;
    }

    @Override
    public LeaderEndpoint connect(int leaderId) {
      throw new AssertionError("this broker follows nobody");
    }
  }
}

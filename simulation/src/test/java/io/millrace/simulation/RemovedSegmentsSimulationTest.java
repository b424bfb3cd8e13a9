package io.millrace.simulation;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.params.provider.CsvSource;
import io.millrace.protocol.ErrorCode;
import java.util.List;
import java.util.Map;
import io.millrace.protocol.record.MemoryRecords;
import org.jspecify.annotations.Nullable;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.log.PartitionLog;
import io.millrace.replication.ProduceResult;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.replication.ReplicatedPartition;
import io.millrace.testing.Seeds;
import io.millrace.log.segment.SegmentFiles;
import java.util.Set;
import org.junit.jupiter.api.Test;
import static org.assertj.core.api.Assertions.assertThat;

/** An operator removes the oldest segments of partition 0 from some of its three replicas. */
class RemovedSegmentsSimulationTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int ALL = Integer.MAX_VALUE;

  @ParameterizedTest
  @CsvSource({"1,1,1", "1,0,0", "0,1,1", "1,1,0", "2,1,2", "1,2,2"})
  void allReplicas_endUpWithTheBestCopy(int first, int second, int third) {
    run(
        story -> {
          story.nodes.forEach(story::stop);
          long best = Math.min(story.remove(0, first), Math.min(story.remove(1, second), story.remove(2, third)));
          story.nodes.forEach(SimulatedNode::start);

          story.awaitAllStartingAt(best);
        });
  }

  @Test
  void replicaThatIsDown_keepsTheOldRecords_andStopsNoWrite() {
    run(
        story -> {
          story.stop(story.nodes.get(2));
          story.restartWithoutOldestSegment(0, 1);
          story.cluster.time().runFor(60 * SECOND);
          story.write();

          story.nodes.get(2).start();

          story.awaitAllStartingAt(0);
        });
  }

  @Test
  void replicaWithoutItsDirectory_isRebuiltFromWhatIsLeft() {
    run(
        story -> {
          story.stop(story.nodes.get(2));
          story.remove(2, ALL);
          long start = story.restartWithoutOldestSegment(0, 1);
          story.nodes.get(2).start();

          story.awaitAllStartingAt(start);
        });
  }

  private static void run(Consumer<Story> story) {
    for (long seed : Seeds.oneIn(12)) {
      try (SimulatedCluster cluster = new SimulatedCluster(seed, false)) {
        cluster.tell(new RareStates(), () -> story.accept(new Story(cluster)));
      }
    }
  }

  private static final class Story {
    final SimulatedCluster cluster;
    final List<SimulatedNode> nodes;

    Story(SimulatedCluster cluster) {
      this.cluster = cluster;
      cluster.startWithoutLoad(Map.of());
      cluster.time().runUntil("all in sync", cluster::allInSync, 60 * SECOND);
      cluster.time().runFor(SECOND);
      nodes = state().replicas().stream().map(cluster::node).toList();
      for (int i = 0; i < 20; i++) {
        write();
      }
      cluster.time().runFor(SECOND);
    }

    void write() {
      MemoryRecords batch =
          new RecordBatchBuilder(1 << 20).append(cluster.time().wallMillis(), null, new byte[1000]).build().toHeap();
      CompletableFuture<ProduceResult> answer =
          Objects.requireNonNull(replica(state().leader())).append(batch, (short) -1, 5_000, -1);
      cluster.time().runUntil("answer", answer::isDone, 30 * SECOND);
      assertThat(answer.join().error()).isEqualTo(ErrorCode.NONE);
    }

    void stop(SimulatedNode node) {
      node.stop(() -> {});
      cluster.time().runUntil("stop", () -> !node.isRunning(), 60 * SECOND);
    }

    long restartWithoutOldestSegment(int one, int other) {
      stop(nodes.get(one));
      stop(nodes.get(other));
      long start = Math.min(remove(one, 1), remove(other, 1));
      nodes.get(one).start();
      nodes.get(other).start();
      return start;
    }

    /** Returns the first offset that the replica has left. */
    long remove(int replica, int segments) {
      Backup disk = nodes.get(replica).backUp("");
      String log = SimulatedCluster.TOPIC + "-0/";
      Set<String> paths = disk.files().keySet();
      List<String> names = paths.stream().filter(path -> path.matches(log + "\\d+\\.log")).sorted().toList();
      names.stream().limit(segments).forEach(paths::remove);
      paths.removeIf(path -> segments == ALL && (path + "/").startsWith(log));
      disk.restore();
      return segments == ALL ? -1 : SegmentFiles.offsetOf(names.get(segments).substring(log.length()), SegmentFiles.LOG);
    }

    void awaitAllStartingAt(long offset) {
      cluster.time().runUntil("all are intact", this::areAllIntact, 300 * SECOND);
      cluster.time().runFor(3 * SECOND);
      write();
      for (SimulatedNode node : nodes) {
        PartitionLog log = Objects.requireNonNull(replica(node.id)).log();
        assertThat(log.logStartOffset()).as("start on %d", node.id).isEqualTo(offset);
        assertThat(node.batches(SimulatedCluster.TOPIC, 0)).contains(offset);
      }
    }

    private boolean areAllIntact() {
      return cluster.allInSync()
          && nodes.stream().map(node -> replica(node.id)).allMatch(replica -> replica != null && replica.log().damage() == null);
    }

    private PartitionImage state() {
      return Objects.requireNonNull(cluster.currentState(0));
    }

    private @Nullable ReplicatedPartition replica(int id) {
      return cluster.replica(id, Objects.requireNonNull(cluster.currentTopic()).id(), 0);
    }
  }
}

package io.millrace.testkit;

import static io.millrace.testkit.Clients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.InvalidRecordException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(180)
final class MillraceClusterTest {

  @Test
  void records_surviveMovesKillsAndRestarts() throws Exception {
    try (var cluster = MillraceCluster.builder().nodes(3).topic("orders", 1).start()) {
      int next = cluster.leader("orders", 0) % 3 + 1;
      cluster.moveLeader("orders", 0, next);
      assertThat(cluster.leader("orders", 0)).isEqualTo(next);
      assertThat(send(cluster)).isZero();

      cluster.killNode(next);
      assertThat(cluster.leader("orders", 0)).isNotEqualTo(next);
      assertThat(send(cluster)).isEqualTo(1);
      assertThatThrownBy(() -> cluster.moveLeader("orders", 0, next))
          .hasMessageContaining("not running");

      cluster.restartNode(next);
      cluster.moveLeader("orders", 0, next);
      assertThat(send(cluster)).isEqualTo(2);

      cluster.nodeIds().forEach(cluster::killNode);
      assertThatThrownBy(() -> cluster.restartNode(1)).hasMessageContaining("[2, 3]");
      cluster.restartNodes(cluster.nodeIds());
      assertThat(send(cluster)).isEqualTo(3);
    }
  }

  @Test
  void faults_applyInOrderAndFailuresStoreNothing() throws Exception {
    try (var cluster = MillraceCluster.start()) {
      Stream.of(ProduceError.values()).forEach(error -> cluster.failNextProduceRequests(1, error));
      cluster.clearFaults();
      cluster.failNextProduceRequests(2, ProduceError.NOT_ENOUGH_REPLICAS);
      cluster.failNextProduceRequests(1, ProduceError.INVALID_RECORD);
      cluster.delayNextProduceRequests(1, Duration.ofSeconds(1));

      assertThatThrownBy(() -> send(cluster)).hasCauseInstanceOf(InvalidRecordException.class);
      long began = System.nanoTime();
      assertThat(send(cluster)).isZero();
      assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofSeconds(1));
    }
  }

  @Test
  void close_leavesNoThreadOrFile() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    var cluster = MillraceCluster.start(3);
    send(cluster);
    cluster.nodeIds().forEach(cluster::restartNode);

    cluster.close();
    cluster.close();

    assertThat(cluster.directory()).doesNotExist();
    assertThat(Thread.getDefaultUncaughtExceptionHandler()).isNull();
    assertThatThrownBy(() -> cluster.restartNode(1)).hasMessageContaining("closed");
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      boolean isOfTheJdk =
          thread.getName().matches("ForkJoinPool.commonPool.*|CompletableFutureDelayScheduler");
      if (!before.contains(thread) && !isOfTheJdk) {
        thread.join(20_000);
        assertThat(thread.isAlive())
            .as("%s at %s", thread.getName(), List.of(thread.getStackTrace()))
            .isFalse();
      }
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void killAndClose_leaveNoFileOpen() throws Exception {
    var cluster = MillraceCluster.start();
    send(cluster);
    cluster.killNode(1);
    cluster.restartNode(1);

    cluster.close();

    List<String> open = new ArrayList<>();
    try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          open.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException closedMeanwhile) {
          // by another thread
        }
      }
    }
    assertThat(open).filteredOn(file -> file.startsWith(cluster.directory().toString())).isEmpty();
  }

  @Test
  void restart_failsWhileThePortIsTakenAndCanBeRepeated() throws Exception {
    try (var cluster = MillraceCluster.start()) {
      send(cluster);
      cluster.stopNode(1);
      int port = Integer.parseInt(cluster.address(1).split(":")[1]);
      try (var taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        assertThatThrownBy(() -> cluster.restartNode(1))
            .hasMessageContaining(":" + taken.getLocalPort());
      }

      cluster.restartNode(1);

      assertThat(send(cluster)).isEqualTo(1);
    }
  }

  @Test
  void mistakes_areNamed() {
    assertRefused(() -> MillraceCluster.start(0), "1 to 9");
    assertRefused(() -> MillraceCluster.builder().setting("log.dirs", "x"), "log.dirs");
    assertRefused(MillraceCluster.builder().setting("num.partitons", "2")::start, "num.partitions");
    assertRefused(MillraceCluster.builder().topic("a b", 1)::start, "a b");
    try (var cluster = MillraceCluster.builder().topic("orders", 1).start()) {
      assertRefused(() -> cluster.killNode(0), "[1]");
      assertRefused(() -> cluster.leader("other", 0), "no topic other");
      assertRefused(() -> cluster.leader("orders", -1), "no partition -1");
      assertRefused(() -> cluster.createTopic("other", 1, Map.of("retention.ms", "long")), "long");
    }
  }

  private static void assertRefused(Runnable call, String text) {
    assertThatThrownBy(call::run)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(text);
  }
}

package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.PartitionImage;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.history.MarkFile;
import io.millrace.testing.Await;
import io.millrace.testing.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 is the controller. Nodes 2 and 3 have the replicas, and node 2 is restored. */
@NullUnmarked // an unexpected null fails the test
class RestoreTest {
  @TempDir Path directory;
  private final List<CompletableFuture<Node>> nodes = new ArrayList<>();
  private Properties first;
  private Node controller;
  private Node two;
  private Node three;

  @AfterEach
  void stopAll() {
    for (int i = nodes.size() - 1; i >= 0; i--) {
      if (!nodes.get(i).cancel(false)) {
        nodes.get(i).join().close();
      }
    }
  }

  /** Without marks, as with release 1.1.0. A snapshot also lacks the file of the clean stop. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoredLastInSyncReplica_copiesTheNewerRecords(boolean snapshot) throws Exception {
    startWithReplicas(2, 3);
    send();
    two.close();
    FileTrees.copy(directory.resolve("2"), directory.resolve("backup"));
    Files.delete(markOf("backup"));
    two = TestNodes.await(start(2, "2"));
    send();
    send();
    three.close();
    two.close();
    Await.awaitTrue(() -> state().isr().equals(List.of(2)));

    if (snapshot) {
      Files.delete(directory.resolve("backup/.clean-shutdown"));
      TestNodes.await(start(2, "backup"));
      Await.awaitTrue(() -> state().leader() == 2);
      TestNodes.await(start(3, "3"));
    } else {
      CompletableFuture<Node> restored = start(2, "backup");
      TestNodes.await(start(3, "3"));
      Await.awaitTrue(() -> state().leader() == 3);
      TestNodes.await(restored);
    }

    assertThat(send()).isEqualTo(3);
  }

  @Test
  void snapshotOfTheLastRun_thatStartsFirst_waitsForTheNewerReplica() throws Exception {
    startWithReplicas(2, 3);
    send();
    takeSnapshot();
    send();
    send();
    three.close();
    two.close();
    Await.awaitTrue(() -> state().isr().equals(List.of(2)));

    startFromBackup();
    assertThat(state().hasLeader()).isFalse();

    TestNodes.await(start(3, "3"));
    assertThat(send()).isEqualTo(3);
  }

  @Test
  void snapshotOfTheOnlyCopy_waitsForTheOperator_butACrashDoesNot() throws Exception {
    startWithReplicas(2);
    send();
    takeSnapshot();
    send();
    TestNodes.await(two.kill());
    two = TestNodes.await(start(2, "2"));
    assertThat(send()).isEqualTo(2);
    TestNodes.await(two.kill());

    for (int attempt = 0; attempt < 2; attempt++) { // a restart is not the operator's decision
      two.close();
      startFromBackup();
      assertThat(state().lost()).isTrue();
    }
    try (Admin admin = Admin.create(client())) {
      admin.electLeaders(ElectionType.UNCLEAN, null).all().get();
    }
    assertThat(send()).isEqualTo(1);
  }

  private void startWithReplicas(Integer... replicas) throws Exception {
    first = TestNodes.single(directory.resolve("1"));
    controller = TestNodes.start(first);
    nodes.add(CompletableFuture.completedFuture(controller));
    two = TestNodes.await(start(2, "2"));
    three = replicas.length > 1 ? TestNodes.await(start(3, "3")) : null;
    try (Admin admin = Admin.create(client())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("t", Map.of(0, List.of(replicas)))
                      .configs(Map.of("min.insync.replicas", "" + replicas.length))))
          .all()
          .get();
    }
  }

  /** Copies the files of node 2 while it runs, again if a temporary file has gone meanwhile. */
  private void takeSnapshot() {
    Await.awaitTrue(
        () -> {
          try {
            FileTrees.copy(directory.resolve("2"), directory.resolve("backup"));
            return Files.exists(markOf("backup"));
          } catch (IOException | UncheckedIOException e) {
            return false;
          }
        });
  }

  /** Returns when {@link #state} shows the effects of the start. */
  private void startFromBackup() {
    two = TestNodes.await(start(2, "backup"));
    long revision = two.image().revision();
    Await.awaitTrue(() -> controller.image().revision() >= revision);
  }

  private Path markOf(String data) {
    return directory.resolve(data).resolve(MarkFile.NAME);
  }

  private CompletableFuture<Node> start(int id, String data) {
    Properties properties = (Properties) first.clone();
    properties.putAll(
        Map.of(
            "node.id",
            "" + id,
            "process.roles",
            "broker",
            "listeners",
            "PLAINTEXT://localhost:0",
            "log.dirs",
            directory.resolve(data).toString(),
            "replica.lag.time.max.ms",
            "1500"));
    nodes.add(Node.start(NodeConfig.from(properties), NodeProgress.SILENT));
    return nodes.get(nodes.size() - 1);
  }

  private PartitionImage state() {
    return controller.image().topics().topic("t").partition(0);
  }

  private Map<String, Object> client() {
    return Map.of("bootstrap.servers", "localhost:" + controller.port());
  }

  /** Returns the offset of the record. */
  private long send() throws Exception {
    Await.awaitTrue(() -> state().isr().size() == state().replicas().size());
    try (var producer =
        new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
      return producer.send(new ProducerRecord<>("t", "v")).get().offset();
    }
  }
}

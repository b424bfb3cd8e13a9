package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.PartitionImage;
import io.millrace.server.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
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

  @AfterEach
  void stopAll() {
    for (int i = nodes.size() - 1; i >= 0; i--) {
      if (!nodes.get(i).cancel(false)) {
        nodes.get(i).join().close();
      }
    }
  }

  /** Without the file of the clean stop, the backup looks like a snapshot of a running node. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoredLastInSyncReplica_copiesTheNewerRecords(boolean snapshot) throws Exception {
    first = TestNodes.single(directory.resolve("1"));
    controller = TestNodes.start(first);
    nodes.add(CompletableFuture.completedFuture(controller));
    Node two = TestNodes.await(start(2, "2"));
    Node three = TestNodes.await(start(3, "3"));
    try (Admin admin = Admin.create(client())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("t", Map.of(0, List.of(2, 3)))
                      .configs(Map.of("min.insync.replicas", "2"))))
          .all()
          .get();
    }
    send();
    two.close();
    copy(directory.resolve("2"), directory.resolve("backup"));
    two = TestNodes.await(start(2, "2"));
    send();
    send();
    three.close();
    two.close();
    TestNodes.awaitTrue(() -> state().isr().equals(List.of(2)));

    if (snapshot) {
      Files.delete(directory.resolve("backup/.clean-shutdown"));
      TestNodes.await(start(2, "backup"));
      TestNodes.awaitTrue(() -> state().leader() == 2);
      TestNodes.await(start(3, "3"));
    } else {
      CompletableFuture<Node> restored = start(2, "backup");
      TestNodes.await(start(3, "3"));
      TestNodes.awaitTrue(() -> state().leader() == 3);
      TestNodes.await(restored);
    }

    assertThat(send()).isEqualTo(3);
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
    nodes.add(Node.start(NodeConfig.from(properties)));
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
    TestNodes.awaitTrue(() -> state().isr().size() == 2);
    try (var producer =
        new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
      return producer.send(new ProducerRecord<>("t", "v")).get().offset();
    }
  }

  private static void copy(Path from, Path to) throws Exception {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}

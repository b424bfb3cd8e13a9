package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens data directories that releases wrote with {@code releases/make-data.py}. */
class ReleaseDataTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "292c6e8,1,stop",
    "292c6e8,1,kill",
    "292c6e8,3,stop",
    "292c6e8,3,kill",
    "bea99cb,1,kill"
  })
  void dataOfARelease_opensWhole_alsoAfterAKill(String release, int count, String ending)
      throws Exception {
    unpack(release + "-" + count + "-" + ending);
    List<Properties> configs = TestNodes.cluster(directory, count);
    for (int id = 1; count > 1 && id <= count; id++) {
      // The stored ports may be taken. A voter adopts new ones if they differ from those in this
      // file.
      Files.writeString(
          directory.resolve("node-" + id + "/__metadata/configured-voters"),
          "1@localhost:1\n2@localhost:2\n3@localhost:3\n");
    }

    for (int start = 0; start < 2; start++) {
      List<CompletableFuture<Node>> nodes =
          configs.stream().map(config -> Node.start(NodeConfig.from(config))).toList();
      try {
        nodes.forEach(TestNodes::await);
        Map<String, Object> client =
            Map.of("bootstrap.servers", "localhost:" + nodes.get(0).join().port());
        assertRecords(client);
        assertState(client);
      } finally {
        nodes.forEach(node -> node.cancel(false));
        nodes.stream()
            .filter(node -> !node.isCompletedExceptionally())
            .map(node -> node.join().kill())
            .toList()
            .forEach(TestNodes::await);
      }
    }
  }

  private static void assertRecords(Map<String, Object> client) {
    List<String> values = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(ORDERS));
      consumer.seekToBeginning(List.of(ORDERS));
      TestNodes.awaitTrue(
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.size() >= 10;
          });
    }
    assertThat(values).containsExactly("0", "1", "2", "3", "4", "5", "6", "7", "8", "9");
  }

  private static void assertState(Map<String, Object> client) throws Exception {
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
    try (Admin admin = Admin.create(client)) {
      assertThat(admin.listTopics().names().get()).containsExactly("orders");
      assertThat(admin.describeConfigs(List.of(topic)).all().get().values())
          .extracting(config -> config.get("retention.ms").value())
          .containsExactly("-1");
      assertThat(
              admin
                  .listConsumerGroupOffsets("billing")
                  .partitionsToOffsetAndMetadata()
                  .get()
                  .values())
          .extracting(OffsetAndMetadata::offset)
          .containsExactly(7L);
      assertThat(
              admin
                  .describeProducers(List.of(ORDERS))
                  .partitionResult(ORDERS)
                  .get()
                  .activeProducers())
          .extracting(ProducerState::lastSequence)
          .containsExactly(9);
    }
  }

  private void unpack(String name) throws IOException {
    try (var zip =
        new ZipInputStream(
            Files.newInputStream(Path.of("src/test/resources/releases", name + ".zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.copy(zip, path);
        }
      }
    }
  }
}

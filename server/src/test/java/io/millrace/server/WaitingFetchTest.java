package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes whose fetches wait longer than this test does. */
class WaitingFetchTest {

  @TempDir Path directory;

  @Test
  void newPartition_isReplicatedWhileAFetchWaitsForOthers() throws Exception {
    List<Properties> configs = TestNodes.cluster(directory, 2);
    for (Properties config : configs) {
      config.setProperty("replica.fetch.wait.max.ms", "60000");
      config.setProperty("replica.lag.time.max.ms", "600000");
      config.setProperty("replica.socket.timeout.ms", "600000");
    }
    List<CompletableFuture<Node>> starting =
        configs.stream()
            .map(config -> CompletableFuture.supplyAsync(() -> TestNodes.start(config)))
            .toList();
    List<Node> nodes = starting.stream().map(TestNodes::await).toList();
    Map<String, Object> client =
        Map.of("bootstrap.servers", configs.get(0).getProperty("listeners").split(",")[0]);

    try (Admin admin = Admin.create(client);
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (String topic : List.of("first", "second", "third")) {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1, 2))))).all().get();

        assertThat(producer.send(new ProducerRecord<>(topic, new byte[1])))
            .succeedsWithin(Duration.ofSeconds(40));
      }
    } finally {
      nodes.stream().map(Node::stop).toList().forEach(TestNodes::await);
    }
  }
}

package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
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
    List<Properties> configs = EmbeddedCluster.plan(directory, 2);
    for (Properties config : configs) {
      config.setProperty("replica.fetch.wait.max.ms", "60000");
      config.setProperty("replica.lag.time.max.ms", "600000");
      config.setProperty("replica.socket.timeout.ms", "600000");
    }
    EmbeddedCluster cluster = EmbeddedCluster.start(configs);
    Map<String, Object> client = Map.of("bootstrap.servers", cluster.address(1));

    try (cluster;
        Admin admin = Admin.create(client);
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (String topic : List.of("first", "second", "third")) {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1, 2))))).all().get();

        assertThat(producer.send(new ProducerRecord<>(topic, new byte[1])))
            .succeedsWithin(Duration.ofSeconds(40));
      }
    }
  }
}

package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.client.Admin;
import io.millrace.testkit.EmbeddedMillrace;
import io.millrace.testkit.MillraceCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shaded jars beside Netty 4.1 and protobuf 3. The tests run in parallel. */
@Timeout(180)
class ClientsTest {

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
  @EmbeddedMillrace(topics = "orders")
  void kafkaClients_commitAndReadATransaction(String codec, MillraceCluster cluster) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "compression.type",
            codec,
            "transactional.id",
            "shop",
            "group.id",
            "billing",
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest");
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("orders", codec));
      producer.flush();
      producer.commitTransaction();
    }
    cluster.restartNode(1);

    List<String> values = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      while (values.isEmpty()) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
      }
    }
    assertEquals(List.of(codec), values);
  }

  @Test
  @EmbeddedMillrace(nodes = 3, topics = "orders", partitions = 2, settings = "num.io.threads=2")
  void shadedClient_worksAfterAKill(MillraceCluster cluster) {
    cluster.killNode(cluster.leader("orders", 0));
    try (Admin admin = Admin.builder().bootstrapServers(cluster.bootstrapServers()).build()) {
      assertEquals(2, admin.describeTopic("orders").join().partitions().size());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "io.netty.channel.nio.NioIoHandler",
        "com.google.protobuf.RuntimeVersion",
        "ch.qos.logback.classic.Logger"
      })
  void librariesOfTheNode_areNotOnTheClassPath(String name) {
    assertThrows(ClassNotFoundException.class, () -> Class.forName(name));
  }
}

package io.millrace.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.network.FreePorts;
import io.millrace.server.config.NodeConfig;
import io.millrace.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are only a voter or only a broker, started in the wrong order. */
class RolesTest {
  private static final int SESSION_MS = 2_000;

  /** Longer than a busy machine needs, shorter than a test may take. */
  private static final int PATIENCE_S = 5;

  @TempDir Path directory;

  @Test
  void separateVoterAndBrokers_formOneCluster() throws Exception {
    // given: brokers wait for the voter
    List<Integer> ports = FreePorts.find(3);
    String voters = "9@localhost:" + ports.get(0);
    CompletableFuture<Node> first = Node.start(broker(1, ports.get(1), voters));
    CompletableFuture<Node> second = Node.start(broker(2, ports.get(2), voters));

    // when
    Node voter = TestNodes.start(voter(ports.get(0), voters));
    Node one = TestNodes.await(first);
    Node two = TestNodes.await(second);

    // then
    Map<String, Object> client = Map.of("bootstrap.servers", "localhost:" + one.port());
    try (Admin admin = Admin.create(client);
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
      admin.createTopics(List.of(new NewTopic("t", 4, (short) 2))).all().get(20, TimeUnit.SECONDS);
      for (int i = 0; i < 40; i++) {
        assertThat(
                producer
                    .send(new ProducerRecord<>("t", i % 4, null, new byte[10]))
                    .get(20, TimeUnit.SECONDS)
                    .offset())
            .isEqualTo(i / 4);
      }
      assertThat(admin.describeCluster().nodes().get(20, TimeUnit.SECONDS)).hasSize(2);
    } finally {
      two.close();
      one.close();
      voter.close();
    }
  }

  @Test
  void onlyVoterStopped_readsAndWritesContinue() throws Exception {
    // given
    List<Integer> ports = FreePorts.find(3);
    String voters = "9@localhost:" + ports.get(0);
    CompletableFuture<Node> first = Node.start(broker(1, ports.get(1), voters));
    CompletableFuture<Node> second = Node.start(broker(2, ports.get(2), voters));
    Node voter = TestNodes.start(voter(ports.get(0), voters));
    Node one = TestNodes.await(first);
    Node two = TestNodes.await(second);
    Map<String, Object> client = new HashMap<>();
    client.put("bootstrap.servers", "localhost:" + one.port());
    client.put("group.id", "readers");
    client.put("auto.offset.reset", "earliest");
    try (Admin admin = Admin.create(client);
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
        KafkaConsumer<byte[], byte[]> consumer =
            new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      admin.createTopics(List.of(new NewTopic("t", 4, (short) 2))).all().get(20, TimeUnit.SECONDS);
      consumer.subscribe(List.of("t"));
      producer.send(new ProducerRecord<>("t", new byte[10])).get(20, TimeUnit.SECONDS);
      Await.awaitTrue(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());

      // when
      voter.close();
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2 * SESSION_MS);
      int sent = 0;
      int read = 0;
      while (System.nanoTime() - end < 0 || read < sent) {
        if (System.nanoTime() - end < 0) {
          producer
              .send(new ProducerRecord<>("t", sent++ % 4, null, new byte[10]))
              .get(PATIENCE_S, SECONDS);
        }
        read += consumer.poll(Duration.ofMillis(1)).count();
        consumer.commitSync(Duration.ofSeconds(PATIENCE_S));
      }

      // then
      assertThat(read).isEqualTo(sent).isGreaterThan(20);
    } finally {
      two.close();
      one.close();
    }
  }

  private Properties voter(int port, String voters) {
    Properties controller = new Properties();
    controller.setProperty("node.id", "9");
    controller.setProperty("process.roles", "controller");
    controller.setProperty("listeners", "CONTROLLER://localhost:" + port);
    controller.setProperty("controller.quorum.voters", voters);
    controller.setProperty("log.dirs", directory.resolve("voter").toString());
    return controller;
  }

  private NodeConfig broker(int id, int port, String voters) {
    Properties properties = new Properties();
    properties.setProperty("node.id", Integer.toString(id));
    properties.setProperty("process.roles", "broker");
    properties.setProperty("broker.session.timeout.ms", Integer.toString(SESSION_MS));
    properties.setProperty("listeners", "PLAINTEXT://localhost:" + port);
    properties.setProperty("controller.quorum.voters", voters);
    properties.setProperty("log.dirs", directory.resolve("broker-" + id).toString());
    return NodeConfig.from(properties);
  }
}

package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.health.Check;
import io.millrace.health.Finding;
import io.millrace.health.HealthReport;
import io.millrace.server.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Apache's producers write to a relayed topic on two nodes in two racks. */
@Tag("thorough")
class SmallBatchesTest {
  private static final int RECORD_BYTES = 500;

  @TempDir Path directory;
  private final NodeHealth health = new NodeHealth();
  private EmbeddedCluster cluster;
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final ScheduledExecutorService senders = Executors.newScheduledThreadPool(4);

  @BeforeEach
  void start() {
    List<Properties> configs = EmbeddedCluster.plan(directory, 2);
    for (Properties config : configs) {
      config.setProperty("broker.rack", "rack-" + config.getProperty("node.id"));
      config.setProperty("remote.storage.url", directory.resolve("store").toUri().toString());
    }
    cluster = EmbeddedCluster.start(configs, health.environment());
  }

  @AfterEach
  void stop() {
    senders.shutdownNow();
    producers.forEach(producer -> producer.close(Duration.ZERO));
    cluster.close();
  }

  @Test
  void onlyTheProducerThatIsHeldBack_isNamed_untilItCloses() throws Exception {
    // given
    try (Admin admin = Admin.create(client())) {
      var topic =
          new NewTopic("orders", Map.of(0, List.of(1, 2), 1, List.of(1, 2)))
              .configs(Map.of("remote.relay.enable", "true"));
      admin.createTopics(List.of(topic)).all().get();
    }

    // when
    send("quiet", 20_000, Map.of());
    send("tuned", 1_000_000, Map.of("batch.size", 1_000_000, "linger.ms", 100));
    var limited = send("held\nback", 2_000_000, Map.of("buffer.memory", 2_000_000));

    // then
    HealthReport report =
        health.awaitFound(Check.SMALL_BATCHES).only(one -> one.is(Check.SMALL_BATCHES));
    assertThat(report.findings())
        .extracting(Finding::cause)
        .singleElement()
        .asString()
        .matches("Client 'held\\?back' at \\S+ fills batches of only 1\\d KiB for orders, .*");
    assertThat(report.diagnoses().get(0).advice()).contains("batch.size=1000000");
    assertThat(report.status()).isEqualTo(HealthReport.Status.HEALTHY);
    assertThat(report.hiding(subject -> subject.topic().equals("orders")).findings().toString())
        .doesNotContain("orders", "held");

    limited.close(Duration.ZERO);
    health.awaitCleared(Check.SMALL_BATCHES);
  }

  private Map<String, Object> client() {
    return new HashMap<>(Map.of("bootstrap.servers", "localhost:" + cluster.node(1).port()));
  }

  private KafkaProducer<byte[], byte[]> send(
      String id, int bytesPerSecond, Map<String, Object> settings) {
    Map<String, Object> config = client();
    config.put("client.id", id);
    config.putAll(settings);
    var producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    producers.add(producer);
    var unused =
        senders.scheduleAtFixedRate(
            () -> producer.send(new ProducerRecord<>("orders", new byte[RECORD_BYTES])),
            0,
            1_000_000L * RECORD_BYTES / bytesPerSecond,
            TimeUnit.MICROSECONDS);
    return producer;
  }
}

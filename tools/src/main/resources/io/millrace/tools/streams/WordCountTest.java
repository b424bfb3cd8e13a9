package {{package}};

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.testkit.EmbeddedMillrace;
import io.millrace.testkit.MillraceCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WordCountTest {
  @Test
  @EmbeddedMillrace
  void countsWordsInAnyCase(MillraceCluster cluster, @TempDir Path state) throws Exception {
    var settings =
        Main.settings("bootstrap.servers=" + cluster.bootstrapServers(), "state.dir=" + state);
    Main.createTopics(settings);

    try (var streams = new KafkaStreams(WordCount.topology(), settings)) {
      streams.start();
      send(cluster, "The mill", null, "and the race!");

      awaitCounts(cluster, Map.of("the", "2", "mill", "1", "and", "1", "race", "1"));
    }
  }

  private static void send(MillraceCluster cluster, String... lines) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers());
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(settings, text, text)) {
      for (String line : lines) {
        producer.send(new ProducerRecord<>(WordCount.INPUT, line)).get();
      }
    }
  }

  private static void awaitCounts(MillraceCluster cluster, Map<String, String> expected) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", cluster.bootstrapServers(),
            "group.id", "{{application}}-test",
            "group.protocol", "consumer",
            "auto.offset.reset", "earliest",
            "isolation.level", "read_committed");
    Map<String, String> counts = new HashMap<>();
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, text, text)) {
      consumer.subscribe(List.of(WordCount.OUTPUT));
      Instant deadline = Instant.now().plusSeconds(60);
      while (!counts.equals(expected) && Instant.now().isBefore(deadline)) {
        consumer.poll(Duration.ofMillis(100)).forEach(one -> counts.put(one.key(), one.value()));
      }
    }
    assertEquals(expected, counts);
  }
}

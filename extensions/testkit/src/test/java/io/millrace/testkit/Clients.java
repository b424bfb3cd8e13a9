package io.millrace.testkit;

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's client, as the users of the test kit have it. */
final class Clients {
  private Clients() {}

  /** Sends a record to the topic orders, and returns its offset. */
  static long send(MillraceCluster cluster) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers());
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      return producer.send(new ProducerRecord<>("orders", "a book")).get().offset();
    }
  }
}

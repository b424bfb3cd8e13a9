package io.millrace.bench.growth;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * Overwrites keys. Each check must find the last acknowledged record of each key, or a later one.
 */
final class CompactedLoad implements Load {
  private final NumberedTopic topic;
  private final KafkaProducer<byte[], byte[]> producer;
  private final Map<Integer, Integer> lastByKey = new HashMap<>();

  CompactedLoad(NumberedTopic topic) {
    this.topic = topic;
    this.producer = topic.producer(Map.of());
  }

  @Override
  public void write(Receipts receipts) throws Exception {
    topic.send(
        producer,
        receipts.issue(20),
        number -> {
          receipts.acknowledge(number);
          Integer replaced = lastByKey.put(NumberedTopic.keyOf(number), number);
          if (replaced != null) {
            receipts.settle(replaced);
          }
        });
  }

  @Override
  public void check(Receipts receipts) throws Exception {
    Map<Integer, Integer> found = new HashMap<>();
    topic.read(new HashMap<>(), number -> found.put(NumberedTopic.keyOf(number), number));
    lastByKey.forEach(
        (key, number) -> {
          if (found.getOrDefault(key, -1) >= number) {
            receipts.settle(number);
          } else {
            receipts.lose(number);
          }
        });
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}

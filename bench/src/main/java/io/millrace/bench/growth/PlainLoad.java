package io.millrace.bench.growth;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;

/** An idempotent producer, each of whose records must be read exactly once. */
final class PlainLoad implements Load {
  private final NumberedTopic topic;
  private final KafkaProducer<byte[], byte[]> producer;
  private final Map<TopicPartition, Long> positions = new HashMap<>();

  PlainLoad(NumberedTopic topic) {
    this.topic = topic;
    this.producer = topic.producer(Map.of("batch.size", "131072"));
  }

  @Override
  public void write(Receipts receipts) throws Exception {
    topic.send(producer, receipts.issue(200), receipts::acknowledge);
  }

  @Override
  public void check(Receipts receipts) throws Exception {
    topic.read(positions, receipts::read);
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}

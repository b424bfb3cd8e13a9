package io.millrace.bench.growth;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;

/** Sends messages to a share group, which must receive each at least once. */
final class QueueLoad implements Load {
  private final NumberedTopic topic;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaShareConsumer<byte[], byte[]> receiver;

  QueueLoad(NumberedTopic topic) throws InterruptedException, ExecutionException {
    topic.clients().receiveFromEarliest(topic.name());
    this.topic = topic;
    this.producer = topic.producer(Map.of());
    this.receiver = topic.clients().receiver(topic.settings(Map.of("group.id", topic.name())));
    receiver.subscribe(List.of(topic.name()));
  }

  @Override
  public void write(Receipts receipts) throws Exception {
    topic.send(producer, receipts.issue(10), receipts::acknowledge);
  }

  @Override
  public void check(Receipts receipts) {
    receiver
        .poll(Duration.ofSeconds(1))
        .forEach(message -> receipts.settle(NumberedTopic.numberOf(message.value())));
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
    receiver.close(Duration.ZERO);
  }
}

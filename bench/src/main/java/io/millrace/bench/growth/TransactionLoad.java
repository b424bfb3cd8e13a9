package io.millrace.bench.growth;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Commits and aborts transactions in turn. */
final class TransactionLoad implements Load {
  private final NumberedTopic topic;
  private final Map<TopicPartition, Long> positions = new HashMap<>();
  private @Nullable KafkaProducer<byte[], byte[]> producer;
  private int transactions;

  TransactionLoad(NumberedTopic topic) {
    this.topic = topic;
  }

  @Override
  public void write(Receipts receipts) throws Exception {
    try {
      if (producer == null) {
        producer = topic.producer(Map.of("transactional.id", topic.name()));
        producer.initTransactions();
      }
      List<Integer> numbers = receipts.issue(10);
      producer.beginTransaction();
      topic.send(producer, numbers, undecided -> {});
      if (transactions++ % 2 == 0) {
        producer.commitTransaction();
        numbers.forEach(receipts::acknowledge);
      } else {
        numbers.forEach(receipts::abort);
        producer.abortTransaction();
      }
    } catch (Exception e) {
      close(); // the next producer ends the open transaction
      throw e;
    }
  }

  @Override
  public void check(Receipts receipts) throws Exception {
    topic.read(positions, receipts::read);
  }

  @Override
  public void close() {
    if (producer != null) {
      producer.close(Duration.ZERO);
      producer = null;
    }
  }
}

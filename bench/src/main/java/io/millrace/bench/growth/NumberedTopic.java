package io.millrace.bench.growth;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Wait;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** A topic whose values begin with a number, and the settings of its clients. */
record NumberedTopic(Clients clients, Map<String, String> connection, String name) {
  private static final int PARTITIONS = 3;
  private static final int VALUE_BYTES = 1000;

  /** Another topic, with the same clients. */
  NumberedTopic named(String other) {
    return new NumberedTopic(clients, connection, other);
  }

  NumberedTopic create(Map<String, String> configs) throws Exception {
    clients.createOnce(name, PARTITIONS, 3, configs);
    return this;
  }

  Map<String, String> settings(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(connection);
    all.putAll(more);
    return all;
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, String> more) {
    return clients.producer(settings(more));
  }

  /** Waits for all answers, and passes each acknowledged number on, even if others have failed. */
  void send(
      KafkaProducer<byte[], byte[]> producer, List<Integer> numbers, Consumer<Integer> acknowledged)
      throws InterruptedException, ExecutionException {
    Map<Integer, Future<?>> answers = new LinkedHashMap<>();
    for (int number : numbers) {
      byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(keyOf(number)).array();
      byte[] value = ByteBuffer.allocate(VALUE_BYTES).putInt(number).array();
      answers.put(number, producer.send(new ProducerRecord<>(name, key, value)));
    }
    ExecutionException failure = null;
    for (var answer : answers.entrySet()) {
      try {
        answer.getValue().get();
        acknowledged.accept(answer.getKey());
      } catch (ExecutionException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /** Some keys recur within seconds. Others are so rare that they must survive many compactions. */
  static int keyOf(int number) {
    return 100 * Integer.numberOfTrailingZeros(number / 100) + number % 100;
  }

  static int numberOf(byte[] value) {
    return ByteBuffer.wrap(value).getInt();
  }

  /**
   * Reads committed records with a new consumer, and moves the positions to the end of the topic.
   */
  void read(Map<TopicPartition, Long> positions, Consumer<Integer> reader) throws Exception {
    var committed = Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest");
    try (var consumer = clients.consumer(settings(committed))) {
      consumer.assign(Clients.partitions(name, PARTITIONS));
      positions.forEach(consumer::seek);
      readToEnd(
          consumer,
          record -> {
            reader.accept(numberOf(record.value()));
            positions.put(new TopicPartition(name, record.partition()), record.offset() + 1);
          });
    }
  }

  void readToEnd(
      KafkaConsumer<byte[], byte[]> consumer, Consumer<ConsumerRecord<byte[], byte[]>> reader)
      throws Exception {
    var ends = consumer.endOffsets(Clients.partitions(name, PARTITIONS));
    Wait.until(
        "the end of " + name,
        0,
        () -> {
          consumer.poll(Duration.ofMillis(500)).forEach(reader);
          return consumer.assignment().equals(ends.keySet())
              && ends.entrySet().stream()
                  .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
        });
  }
}

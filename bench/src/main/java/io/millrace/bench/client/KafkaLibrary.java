package io.millrace.bench.client;

import io.millrace.bench.cluster.Clients;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Apache Kafka's Java client. */
public final class KafkaLibrary implements Library {
  @Override
  public String name() {
    return "kafka-clients";
  }

  @Override
  public Writer writer(Map<String, Object> settings, String topic, Consumer<Exception> onFailure) {
    var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    Callback check =
        (metadata, failure) -> {
          if (failure != null) {
            onFailure.accept(failure);
          }
        };
    return new Writer() {
      @Override
      public void send(byte @Nullable [] key, byte[] value) {
        producer.send(new ProducerRecord<>(topic, key, value), check);
      }

      @Override
      public void send(byte @Nullable [] key, byte[] value, Runnable onAnswer) {
        producer.send(
            new ProducerRecord<>(topic, key, value),
            (metadata, failure) -> {
              check.onCompletion(metadata, failure);
              onAnswer.run();
            });
      }

      @Override
      public void flush() {
        producer.flush();
      }

      @Override
      public void close() {
        producer.close();
      }
    };
  }

  @Override
  public Reader reader(Map<String, Object> settings, String topic, int partitions) {
    var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.assign(Clients.partitions(topic, partitions));
    consumer.seekToBeginning(consumer.assignment());
    return new Reader() {
      @Override
      public long poll() {
        long bytes = 0;
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          bytes += record.value().length;
        }
        return bytes;
      }

      @Override
      public void close() {
        // Without a zero timeout, close waits for the last long poll.
        consumer.close(CloseOptions.timeout(Duration.ZERO));
      }
    };
  }
}

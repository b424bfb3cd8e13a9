package io.millrace.bench.client;

import io.millrace.client.Consumer;
import io.millrace.client.Deserializers;
import io.millrace.client.OffsetReset;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCallback;
import io.millrace.client.Serializers;
import io.millrace.client.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Millrace's Java client. */
public final class MillraceLibrary implements Library {
  @Override
  public String name() {
    return "millrace-client";
  }

  @Override
  public Writer writer(
      Map<String, Object> settings,
      String topic,
      java.util.function.Consumer<Exception> onFailure) {
    var producer =
        Producer.builder(Serializers.bytes(), Serializers.bytes()).properties(settings).build();
    SendCallback check =
        (metadata, failure) -> {
          if (failure != null) {
            onFailure.accept(failure);
          }
        };
    return new Writer() {
      @Override
      public void send(byte @Nullable [] key, byte[] value) {
        producer.send(ProducerRecord.of(topic, key, value), check);
      }

      @Override
      public void send(byte @Nullable [] key, byte[] value, Runnable onAnswer) {
        producer.send(
            ProducerRecord.of(topic, key, value),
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
        Consumer.builder(Deserializers.bytes(), Deserializers.bytes())
            .properties(settings)
            .offsetReset(OffsetReset.EARLIEST)
            .build();
    consumer.assign(
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList());
    return new Reader() {
      @Override
      public long poll() {
        long bytes = 0;
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          bytes += Objects.requireNonNull(record.value()).length;
        }
        return bytes;
      }

      @Override
      public void close() {
        consumer.close();
      }
    };
  }
}

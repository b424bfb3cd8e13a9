package io.millrace.bench.growth;

import io.millrace.client.Consumer;
import io.millrace.client.Deserializers;
import io.millrace.client.OffsetReset;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Serializers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Writes records with Millrace's client, and reads them in a group, which must get each at least
 * once.
 */
final class OwnClientLoad implements Load {
  private final String topic;
  private final Producer<String, String> producer;
  private final Consumer<String, String> consumer;

  OwnClientLoad(NumberedTopic numbered) {
    this.topic = numbered.name();
    var login = numbered.clients().with(numbered.settings(Map.of()));
    this.producer =
        Producer.builder(Serializers.string(), Serializers.string()).properties(login).build();
    this.consumer =
        Consumer.builder(Deserializers.string(), Deserializers.string())
            .properties(login)
            .groupId(topic)
            .offsetReset(OffsetReset.EARLIEST)
            .build();
    consumer.subscribe(List.of(topic));
  }

  @Override
  public void write(Receipts receipts) throws Exception {
    for (int number : receipts.issue(5)) {
      String text = Integer.toString(number);
      producer.send(ProducerRecord.of(topic, text, text)).get();
      receipts.acknowledge(number);
    }
  }

  @Override
  public void check(Receipts receipts) {
    for (var record : consumer.poll(Duration.ofSeconds(1))) {
      receipts.settle(Integer.parseInt(Objects.requireNonNull(record.value())));
    }
  }

  @Override
  public void close() {
    producer.close();
    consumer.close();
  }
}

package io.millrace.bench.growth;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Uses each topic, group, client id and transactional id only once. The topics are deleted, and the
 * rest is left to expire.
 */
final class ChurnLoad implements Load {
  private static final String PREFIX = "brief-";

  private final NumberedTopic lasting;
  private final List<NumberedTopic> unchecked = new ArrayList<>();
  private int round;

  /**
   * Groups also commit an offset of the lasting topic, so that they outlive their own topics. That
   * topic must stay empty, or the cluster would warn that they are behind.
   */
  ChurnLoad(NumberedTopic lasting) {
    this.lasting = lasting;
  }

  @Override
  public void write(Receipts receipts) throws Exception {
    String name = PREFIX + round++;
    var topic =
        new NumberedTopic(lasting.clients(), lasting.settings(Map.of("client.id", name)), name)
            .create(Map.of());
    unchecked.add(topic);
    var producer = topic.producer(Map.of("transactional.id", name));
    try {
      List<Integer> numbers = receipts.issue(10);
      producer.initTransactions();
      producer.beginTransaction();
      topic.send(producer, numbers, undecided -> {});
      producer.commitTransaction();
      numbers.forEach(receipts::acknowledge);
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  @Override
  public void check(Receipts receipts) throws Exception {
    for (NumberedTopic topic : unchecked) {
      readInNewGroup(topic, receipts);
    }
    unchecked.clear();
    // A creation that has timed out may have left a topic too.
    var admin = lasting.clients().admin();
    admin
        .deleteTopics(
            admin.listTopics().names().get().stream()
                .filter(name -> name.startsWith(PREFIX))
                .toList())
        .all()
        .get();
  }

  private void readInNewGroup(NumberedTopic topic, Receipts receipts) throws Exception {
    var group =
        Map.of(
            "group.id",
            topic.name(),
            "group.protocol",
            round % 2 == 0 ? "classic" : "consumer",
            "auto.offset.reset",
            "earliest");
    try (var consumer = topic.clients().consumer(topic.settings(group))) {
      consumer.subscribe(List.of(topic.name()));
      topic.readToEnd(consumer, record -> receipts.settle(NumberedTopic.numberOf(record.value())));
      consumer.commitSync(Map.of(new TopicPartition(lasting.name(), 0), new OffsetAndMetadata(0)));
    }
  }

  @Override
  public void close() {}
}

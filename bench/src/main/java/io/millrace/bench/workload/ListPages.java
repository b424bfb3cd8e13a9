package io.millrace.bench.workload;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.WebConsole;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The time for the requests behind each page of the console. Each topic has unread records and a
 * group, and every tenth also a queue. The pages of a single topic, group, queue or application
 * show "wide", which has as many partitions as there are topics.
 */
public record ListPages(int topics) implements Workload {
  private static final int PARTITIONS = 10;
  private static final String WIDE = "wide";

  /** Makes a group look like a Kafka Streams application. */
  private static final String STREAMS_METADATA = "AgAAAAAAAAAA";

  private static final String ROUTES =
      """
      cluster health history decisions nodes/1/configs /metrics
      topics topics?sort=-bytes topics/wide topics/wide/records topics/wide/partitions
      topics/wide/brokers topics/wide/tiers topics/wide/consumers topics/wide/configs
      groups groups?sort=-lag groups/wide groups/wide/offsets groups/wide/members
      queues queues/queue-wide/wide queues/queue-wide/wide/messages streams streams/wide
      connectors transactions moves users acls quotas metadata metadata/history
      """;

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    if (cluster.clients().createOnce(WIDE, topics, 1)) {
      fill(cluster.clients());
    }
    WebConsole console = WebConsole.of(cluster);
    String[] routes = ROUTES.strip().split("[ \n]", -1);
    List<Figure> figures = new ArrayList<>();
    for (String route : routes) {
      String path = route.startsWith("/") ? route : "/api/v1/" + route;
      Meter meter = new Meter(cluster);
      int pages = 0;
      do {
        console.get(path);
        pages++;
      } while (meter.isWithin(length.dividedBy(routes.length)));
      figures.add(Figure.cost(path + ", ms", 1000 * meter.seconds() / pages));
    }
    return figures;
  }

  private void fill(Clients clients) throws Exception {
    Admin admin = clients.admin();
    List<String> names =
        new ArrayList<>(IntStream.range(0, topics).mapToObj(i -> "topic-" + i).toList());
    admin
        .createTopics(
            names.stream().map(name -> new NewTopic(name, PARTITIONS, (short) 1)).toList())
        .all()
        .get();
    names.add(0, WIDE);
    List<Future<?>> sent = new ArrayList<>();
    try (var producer = clients.producer(Map.of("retry.backoff.ms", 1))) {
      for (int i = 0; i < names.size(); i++) {
        String topic = names.get(i);
        var partitions = Clients.partitions(topic, i == 0 ? topics : PARTITIONS);
        partitions.forEach(
            one ->
                sent.add(
                    producer.send(
                        new ProducerRecord<>(topic, one.partition(), null, Payload.of(1024)))));
        admin
            .alterConsumerGroupOffsets(
                topic, each(partitions, new OffsetAndMetadata(0, STREAMS_METADATA)))
            .all()
            .get();
        if (i % 10 == 0) {
          admin.alterShareGroupOffsets("queue-" + topic, each(partitions, 0L)).all().get();
        }
      }
    }
    for (Future<?> record : sent) {
      record.get();
    }
  }

  private static <K, V> Map<K, V> each(List<K> keys, V value) {
    return keys.stream().collect(Collectors.toMap(key -> key, key -> value));
  }
}

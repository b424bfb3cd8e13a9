package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The receivers of a new share group accept all messages of a topic. */
public record QueueDrain() implements Workload {
  private static final String TOPIC = "queue";
  private static final int PARTITIONS = 6;
  private static final int RECEIVERS = 4;
  private static final int MESSAGES = 300_000;
  private static final int MESSAGE_BYTES = 1024;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    writeOnce(cluster);
    String group = "queue-" + UUID.randomUUID();
    cluster.clients().receiveFromEarliest(group);
    AtomicLong received = new AtomicLong();
    Meter meter = new Meter(cluster);
    long messages = Parallel.sum(RECEIVERS, _ -> receive(cluster, group, received, meter));
    return meter.ofBytes(messages * MESSAGE_BYTES);
  }

  private static long receive(Cluster cluster, String group, AtomicLong byAll, Meter meter)
      throws IOException {
    long own = 0;
    try (var receiver = cluster.clients().receiver(Map.of("group.id", group))) {
      receiver.subscribe(List.of(TOPIC));
      while (byAll.get() < MESSAGES) {
        if (!meter.isWithin(PATIENCE)) {
          throw new IOException("only %d of %d messages arrived".formatted(byAll.get(), MESSAGES));
        }
        int count = receiver.poll(Duration.ofMillis(50)).count();
        byAll.addAndGet(count);
        own += count;
      }
    }
    return own;
  }

  private static void writeOnce(Cluster cluster) throws Exception {
    if (cluster.clients().createOnce(TOPIC, PARTITIONS, cluster.size())) {
      var payload = new Payload(MESSAGE_BYTES);
      try (var sender = new Sender(cluster, Sender.FULL_BATCHES)) {
        for (int i = 0; i < MESSAGES; i++) {
          sender.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, payload.value(i)));
        }
        sender.flush();
      }
    }
  }
}

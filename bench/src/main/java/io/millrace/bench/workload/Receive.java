package io.millrace.bench.workload;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Wait;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * One member of a new share group receives and accepts messages of 100 B, counted from its first
 * poll with messages.
 */
public final class Receive implements Workload {
  private static final String TOPIC = "queue";
  private static final long MESSAGES = 2_000_000;
  private static final Duration POLL = Duration.ofMillis(100);

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    Clients clients = cluster.clients();
    if (clients.createOnce(TOPIC, Produce.PARTITIONS, cluster.size())) {
      new Produce(100).send(cluster, TOPIC, sent -> sent < MESSAGES);
    }
    String group = "queue-" + UUID.randomUUID();
    clients.receiveFromEarliest(group);
    try (var receiver = clients.receiver(Map.of("group.id", group))) {
      receiver.subscribe(List.of(TOPIC));
      Wait.until("the first message", () -> !receiver.poll(POLL).isEmpty());
      Meter meter = new Meter(cluster);
      long received = 0;
      // Towards the end, polls would wait at partitions that are empty.
      while (meter.isWithin(length) && received < MESSAGES / 2) {
        received += receiver.poll(POLL).count();
      }
      receiver.commitSync();
      return meter.ofCount("message", received);
    }
  }
}

package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Sixteen producers that do not linger. Each has its own partition and five unacknowledged records
 * of 100 B.
 */
public final class SmallRequests implements Workload {
  private static final String TOPIC = "small-requests";
  private static final int PRODUCERS = 16;
  private static final int WINDOW = 5;

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    cluster.clients().createOnce(TOPIC, PRODUCERS, cluster.size());
    Meter meter = new Meter(cluster);
    return meter.ofCount(
        "record", Parallel.sum(PRODUCERS, partition -> send(cluster, partition, meter, length)));
  }

  private static long send(Cluster cluster, int partition, Meter meter, Duration length)
      throws Exception {
    var record = new ProducerRecord<byte[], byte[]>(TOPIC, partition, null, Payload.of(100));
    Deque<Future<?>> open = new ArrayDeque<>();
    long acknowledged = 0;
    try (var producer = cluster.clients().producer(Map.of("linger.ms", 0))) {
      while (meter.isWithin(length)) {
        open.add(producer.send(record));
        if (open.size() == WINDOW) {
          open.remove().get();
          acknowledged++;
        }
      }
    }
    return acknowledged;
  }
}

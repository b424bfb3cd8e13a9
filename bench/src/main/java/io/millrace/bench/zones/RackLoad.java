package io.millrace.bench.zones;

import io.millrace.bench.client.Library;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.workload.Parallel;
import io.millrace.bench.workload.Payload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.jspecify.annotations.Nullable;

/**
 * A new topic with a producer and a consumer in each rack. The records have no keys, and every
 * consumer reads all of them. The clients stay connected between runs.
 */
final class RackLoad implements AutoCloseable {
  static final int RECORD_BYTES = 550;

  private static final int PARTITIONS = 12;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** Records are due in steps, because waking up for each would take the nodes' CPU time. */
  private static final long STEP_NANOS = 5_000_000;

  /**
   * @param megabytesPerSecond of all producers together
   * @param isRackAware whether the clients are told their racks
   */
  record Plan(
      String topic,
      double megabytesPerSecond,
      boolean isRackAware,
      Map<String, String> topicConfigs,
      Map<String, String> producerSettings) {}

  /**
   * @param bytes of the values
   * @param nanos from when each record was due until its acknowledgement, so a stalled producer
   *     hides nothing
   */
  record Sent(long bytes, Histogram nanos) {
    double millisAt(double percentile) {
      return nanos.getValueAtPercentile(percentile) / 1e6;
    }
  }

  private final Plan plan;
  private final byte[] value = Payload.of(RECORD_BYTES);
  private final List<Library.Writer> producers = new ArrayList<>();
  private final List<Library.Reader> consumers = new ArrayList<>();
  private volatile @Nullable Exception failure;

  /** Returns when records have flowed, so that each consumer has found its nearest replica. */
  RackLoad(Cluster cluster, ZonedNodes nodes, Library library, Plan plan) throws Exception {
    this.plan = plan;
    cluster.clients().createOnce(plan.topic(), PARTITIONS, ZonedNodes.RACKS, plan.topicConfigs());
    for (int rack = 1; rack <= ZonedNodes.RACKS; rack++) {
      Map<String, Object> consumer = new HashMap<>();
      Map<String, Object> producer = new HashMap<>(plan.producerSettings());
      consumer.put("bootstrap.servers", nodes.bootstrapIn(rack));
      if (plan.isRackAware()) {
        consumer.put("client.rack", ZonedNodes.rackName(rack));
        producer.put("partitioner.rack.aware", "true");
      }
      producer.putAll(consumer);
      producers.add(library.writer(producer, plan.topic(), cause -> failure = cause));
      consumers.add(library.reader(consumer, plan.topic(), PARTITIONS));
    }
    run(Duration.ofSeconds(2));
  }

  /** Produces for this long, and returns when all records are acknowledged and read. */
  Sent run(Duration length) throws Exception {
    double perSecond = plan.megabytesPerSecond() * 1e6 / RECORD_BYTES / producers.size();
    long records = (long) Math.ceil(perSecond * length.toMillis() / 1e3);
    var sent = new Sent(records * producers.size() * RECORD_BYTES, new SynchronizedHistogram(3));
    Parallel.sum(
        producers.size() + consumers.size(),
        client -> {
          if (client < producers.size()) {
            produce(producers.get(client), records, 1e9 / perSecond, sent.nanos());
          } else {
            consume(consumers.get(client - producers.size()), sent.bytes(), length.plus(PATIENCE));
          }
          return 0;
        });
    return sent;
  }

  private void produce(Library.Writer producer, long records, double intervalNanos, Histogram nanos)
      throws IOException {
    long began = System.nanoTime();
    for (long index = 0; index < records; index++) {
      long due = began + ((long) (index * intervalNanos / STEP_NANOS)) * STEP_NANOS;
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      producer.send(null, value, () -> nanos.recordValue(System.nanoTime() - due));
      requireNoFailure();
    }
    producer.flush();
    requireNoFailure();
  }

  private void consume(Library.Reader consumer, long bytes, Duration limit) throws IOException {
    long deadline = System.nanoTime() + limit.toNanos();
    long read = 0;
    while (read < bytes && System.nanoTime() - deadline < 0) {
      requireNoFailure();
      read += consumer.poll();
    }
    if (read != bytes) {
      throw new IOException(
          "a consumer of %s has read %d bytes, but %d were produced"
              .formatted(plan.topic(), read, bytes));
    }
  }

  private void requireNoFailure() throws IOException {
    if (failure != null) {
      throw new IOException("a producer of " + plan.topic() + " has failed", failure);
    }
  }

  @Override
  public void close() {
    producers.forEach(Library.Writer::close);
    consumers.forEach(Library.Reader::close);
  }
}

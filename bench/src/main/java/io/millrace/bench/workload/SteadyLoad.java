package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Sends records of 1 KiB at a fixed rate in the background. A delay counts from when the record was
 * due, so a stalled sender hides nothing.
 */
final class SteadyLoad implements AutoCloseable {
  static final String TOPIC = "steady";
  private static final int PARTITIONS = 6;
  private static final Map<String, String> NO_LINGER = Map.of("linger.ms", "0");

  private final Payload payload;
  private final Histogram nanos = new SynchronizedHistogram(3);
  private final KafkaProducer<byte[], byte[]> producer;
  private final String topic;
  private final int partitions;
  private final CompletableFuture<Void> sending;
  private volatile boolean stopped;
  private volatile @Nullable Exception failed;

  SteadyLoad(Cluster cluster, int recordsPerSecond) throws Exception {
    this(cluster, recordsPerSecond, Content.LETTERS);
  }

  SteadyLoad(Cluster cluster, int recordsPerSecond, Content content) throws Exception {
    this(cluster, sharedTopic(cluster), recordsPerSecond, PARTITIONS, NO_LINGER, content);
  }

  /** Writes to a topic that exists. */
  SteadyLoad(Cluster cluster, String topic, int recordsPerSecond) throws Exception {
    this(cluster, topic, recordsPerSecond, PARTITIONS, NO_LINGER, Content.LETTERS);
  }

  SteadyLoad(
      Cluster cluster,
      String topic,
      int recordsPerSecond,
      int partitions,
      Map<String, String> settings,
      Content content)
      throws Exception {
    this.payload = new Payload(1024, content);
    this.topic = topic;
    this.partitions = partitions;
    producer = cluster.clients().producer(settings);
    reachAllPartitions();
    sending =
        CompletableFuture.runAsync(
            () -> send(1_000_000_000L / recordsPerSecond),
            task -> new Thread(task, "steady-load").start());
  }

  private static String sharedTopic(Cluster cluster) throws Exception {
    cluster.clients().createOnce(TOPIC, PARTITIONS, cluster.size());
    return TOPIC;
  }

  void forgetDelays() {
    nanos.reset();
  }

  /** Returns when each partition has acknowledged another record. */
  void reachAllPartitions() throws InterruptedException, ExecutionException {
    for (int partition = 0; partition < partitions; partition++) {
      producer.send(record(partition, partition)).get();
    }
  }

  /** Ends the load, and returns a percentile of the time to the acknowledgement. */
  double millisAt(double percentile) throws ExecutionException {
    close();
    return millisSoFarAt(percentile);
  }

  double millisSoFarAt(double percentile) throws ExecutionException {
    if (failed != null) {
      throw new ExecutionException(failed);
    }
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }

  private void send(long intervalNanos) {
    long began = System.nanoTime();
    for (long index = 0; !stopped; index++) {
      long due = began + index * intervalNanos;
      parkUntil(due);
      producer.send(
          record((int) (index % partitions), index),
          (metadata, failure) -> {
            nanos.recordValue(System.nanoTime() - due);
            if (failure != null) {
              failed = failure;
            }
          });
    }
  }

  static void parkUntil(long nanoTime) {
    while (nanoTime - System.nanoTime() > 0) {
      LockSupport.parkNanos(nanoTime - System.nanoTime());
    }
  }

  private ProducerRecord<byte[], byte[]> record(int partition, long index) {
    return new ProducerRecord<>(topic, partition, null, payload.value(index));
  }

  @Override
  public void close() {
    stopped = true;
    sending.join();
    producer.close();
  }
}

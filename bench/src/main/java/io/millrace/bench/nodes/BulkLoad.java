package io.millrace.bench.nodes;

import io.millrace.bench.workload.Payload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * Writes large records at a fixed rate. The producer never retries, so that each refusal by a full
 * disk is counted.
 */
final class BulkLoad implements AutoCloseable {
  private static final byte[] KEY = {};
  private static final byte[] VALUE = Payload.of(32 << 10);

  private final KafkaProducer<byte[], byte[]> producer;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  /**
   * @param turns the partitions in the order of their records; a busy partition appears many times
   */
  @SuppressWarnings("FutureReturnValueIgnored") // without records, the trials miss their goals
  BulkLoad(LargeCluster cluster, List<Integer> turns, long bytesPerSecond) {
    producer =
        cluster.nodes().clients().producer(Map.of("enable.idempotence", false, "retries", 0));
    long interval = TimeUnit.SECONDS.toNanos(1) * VALUE.length / bytesPerSecond;
    timer.scheduleAtFixedRate(
        () -> send(turns.get((int) (sent.getAndIncrement() % turns.size()))),
        0,
        interval,
        TimeUnit.NANOSECONDS);
  }

  private void send(int partition) {
    producer.send(
        new ProducerRecord<>(LargeCluster.TOPIC, partition, KEY, VALUE),
        (place, failure) -> {
          if (failure instanceof KafkaStorageException) {
            refused.incrementAndGet();
          }
        });
  }

  long sent() {
    return sent.get();
  }

  long refused() {
    return refused.get();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    producer.close(Duration.ofSeconds(10));
  }
}

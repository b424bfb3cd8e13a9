package io.millrace.bench.nodes;

import static io.millrace.bench.nodes.LargeCluster.REPLICAS;
import static io.millrace.bench.nodes.LargeCluster.TOPIC;

import io.millrace.bench.cluster.Clients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Writes numbered records to all partitions in turn, and remembers the place of each. */
public final class CheckedLoad implements AutoCloseable {
  private static final int CREATION_STEPS = 20;

  private record Place(int partition, long offset) {}

  private final LargeCluster cluster;
  private final KafkaProducer<byte[], byte[]> producer;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Map<Long, Place> acknowledged = new ConcurrentHashMap<>();
  private final AtomicLong next = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final Recorder delays = new Recorder(3);

  public CheckedLoad(LargeCluster cluster) {
    this.cluster = cluster;
    // Small batches, because the producer keeps one for each partition.
    this.producer = cluster.nodes().clients().producer(Map.of("batch.size", 512, "linger.ms", 0));
  }

  /**
   * Writes a record to each partition too. It works in steps, because all brokers at once would
   * need more than the machine has.
   */
  public void createPartitions() throws Exception {
    int step = cluster.partitions() / CREATION_STEPS;
    cluster.nodes().clients().createOnce(TOPIC, step, REPLICAS);
    for (int end = step; end <= cluster.partitions(); end += step) {
      if (end > step) {
        var more = Map.of(TOPIC, NewPartitions.increaseTo(end));
        cluster.nodes().clients().admin().createPartitions(more).all().get();
      }
      sendTo(IntStream.range(end - step, end));
      awaitAnswers();
    }
  }

  /** Does not wait for the answers, so a fault that follows meets records on their way. */
  void sendTo(IntStream partitions) {
    partitions.forEach(this::send);
  }

  void awaitAnswers() {
    producer.flush();
  }

  /** One record a second for each broker. With more, dozens of nodes would overload two cores. */
  public void start() {
    start(cluster.brokers().size());
  }

  @SuppressWarnings("FutureReturnValueIgnored") // verify() finds a record that was not sent
  void start(int recordsPerSecond) {
    long interval = 1_000_000_000L / recordsPerSecond;
    timer.scheduleAtFixedRate(
        () -> send((int) (next.get() % cluster.partitions())), 0, interval, TimeUnit.NANOSECONDS);
  }

  private void send(int partition) {
    long number = next.getAndIncrement();
    long sent = System.nanoTime();
    producer.send(
        new ProducerRecord<>(
            TOPIC, partition, null, ByteBuffer.allocate(100).putLong(number).array()),
        (place, failure) -> {
          long delay = System.nanoTime() - sent;
          longestNanos.accumulateAndGet(delay, Math::max);
          delays.recordValue(delay);
          if (failure == null) {
            acknowledged.put(number, new Place(partition, place.offset()));
          } else {
            System.err.printf("Record %d was not written: %s%n", number, failure);
          }
        });
  }

  /** The waits for an answer since the last call, in nanoseconds. */
  Histogram takeDelays() {
    return delays.getIntervalHistogram();
  }

  /** The longest wait for an answer since the last call. */
  double takeLongestMillis() {
    return longestNanos.getAndSet(0) / 1e6;
  }

  /**
   * Ends the load, reads the topic, and returns the number of records.
   *
   * @throws IOException unless each record was acknowledged, and is exactly where the answer said
   */
  public long verify() throws IOException, InterruptedException {
    timer.shutdown();
    timer.awaitTermination(2, TimeUnit.MINUTES);
    producer.flush();
    Map<Long, Place> found = new HashMap<>();
    long duplicates = 0;
    try (var consumer = cluster.nodes().clients().consumer(Map.of("max.poll.records", 10_000))) {
      List<TopicPartition> all = Clients.partitions(TOPIC, cluster.partitions());
      consumer.assign(all);
      all.forEach(partition -> consumer.seek(partition, 0));
      long left = consumer.endOffsets(all).values().stream().mapToLong(end -> end).sum();
      for (int read = 1; left > 0 && read > 0; left -= read) {
        var records = consumer.poll(Duration.ofMinutes(1));
        for (var record : records) {
          if (record.key() != null) {
            continue; // BulkLoad wrote this record.
          }
          var place = new Place(record.partition(), record.offset());
          duplicates += found.put(ByteBuffer.wrap(record.value()).getLong(), place) == null ? 0 : 1;
        }
        read = records.count();
      }
    }
    long lost =
        acknowledged.entrySet().stream().filter(one -> !found.entrySet().contains(one)).count();
    long failed = next.get() - acknowledged.size();
    if (lost + duplicates + failed > 0) {
      throw new IOException(
          "of %d records, %d were lost after their acknowledgement, %d repeated and %d not written"
              .formatted(next.get(), lost, duplicates, failed));
    }
    return acknowledged.size();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    producer.close(Duration.ZERO);
  }
}

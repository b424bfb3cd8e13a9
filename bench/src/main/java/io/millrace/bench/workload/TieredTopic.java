package io.millrace.bench.workload;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Wait;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic with one partition on broker 1, and the operations that the tiered storage benchmark runs
 * on it.
 */
public record TieredTopic(
    Clients clients, TopicPartition partition, boolean tiered, int segmentMib) {
  private static final int RECORD_BYTES = 1024;
  private static final int RECORDS_PER_MIB = 1024;
  private static final int STEADY_RECORDS_PER_SECOND = 2000;

  /**
   * Creates a topic that deletes closed segments from the disk as early as possible, whether or not
   * it is tiered.
   */
  public static TieredTopic create(Clients clients, String name, boolean tiered, int segmentMib)
      throws Exception {
    var configs =
        Map.of(
            "remote.storage.enable",
            Boolean.toString(tiered),
            "segment.bytes",
            Integer.toString(segmentMib << 20),
            tiered ? "local.retention.bytes" : "retention.bytes",
            "1");
    clients
        .admin()
        .createTopics(List.of(new NewTopic(name, Map.of(0, List.of(1))).configs(configs)))
        .all()
        .get();
    return new TieredTopic(clients, new TopicPartition(name, 0), tiered, segmentMib);
  }

  /**
   * Writes this much history, waits for its upload, and then fills the local log to three quarters
   * of a segment.
   */
  public TieredTopic withHistory(int mib) throws Exception {
    fill((long) mib * RECORDS_PER_MIB);
    awaitUploads();
    fill((long) segmentMib * RECORDS_PER_MIB * 3 / 4 - localRecords());
    return this;
  }

  /**
   * Reads all records that exist only in the object store, and returns the size of their values.
   */
  public long readHistory() throws Exception {
    long records = offset(OffsetSpec.earliestLocal());
    try (var consumer = clients.consumer(Map.of())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      while (consumer.position(partition) < records) {
        if (consumer.poll(Duration.ofMinutes(1)).isEmpty()) {
          throw new IllegalStateException(
              "no records for a minute at offset " + consumer.position(partition));
        }
      }
    }
    return records * RECORD_BYTES;
  }

  /** Produces at a fixed rate. Latency is measured from each record's scheduled send time. */
  public List<Figure> produceSteadily(Duration length) throws Exception {
    var micros = new ConcurrentHistogram(3);
    var random = new SplittableRandom();
    List<Future<?>> sent = new ArrayList<>();
    try (var producer = clients.producer(Map.of())) {
      producer.send(record(random)).get();
      long began = System.nanoTime();
      for (long i = 0; i < length.toSeconds() * STEADY_RECORDS_PER_SECOND; i++) {
        long due = began + i * 1_000_000_000 / STEADY_RECORDS_PER_SECOND;
        while (System.nanoTime() - due < 0) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        sent.add(
            producer.send(
                record(random),
                (written, failure) -> micros.recordValue((System.nanoTime() - due) / 1000)));
      }
    }
    for (Future<?> one : sent) {
      one.get();
    }
    if (tiered) {
      // Unfinished uploads would slow down the baseline run that follows.
      awaitUploads();
    }
    return List.of(
        Figure.cost("p50 ms", micros.getValueAtPercentile(50) / 1e3),
        Figure.cost("p99 ms", micros.getValueAtPercentile(99) / 1e3));
  }

  /** Measures adding a replica on broker 2, and then removes it again. */
  public List<Figure> addReplica() throws Exception {
    Wait.until("the removal of the last replica", () -> bytesOnBroker2() == 0);
    long began = System.nanoTime();
    moveTo(List.of(1, 2));
    double seconds = (System.nanoTime() - began) / 1e9;
    long copied = bytesOnBroker2();
    moveTo(List.of(1));

    return List.of(
        Figure.cost("seconds until in sync", seconds), Figure.cost("copied MB", copied / 1e6));
  }

  private void moveTo(List<Integer> brokers) throws Exception {
    clients
        .admin()
        .alterPartitionReassignments(
            Map.of(partition, Optional.of(new NewPartitionReassignment(brokers))))
        .all()
        .get();
    Wait.until(
        "the move to " + brokers,
        () -> clients.describe(partition.topic()).get(0).isr().size() == brokers.size());
  }

  private long bytesOnBroker2() throws Exception {
    return clients.admin().describeLogDirs(List.of(2)).allDescriptions().get().values().stream()
        .flatMap(directories -> directories.values().stream())
        .flatMap(directory -> Stream.ofNullable(directory.replicaInfos().get(partition)))
        .mapToLong(replica -> replica.size())
        .sum();
  }

  private void fill(long records) {
    var random = new SplittableRandom();
    try (var producer = clients.producer(Map.of("batch.size", 128 << 10))) {
      for (long i = 0; i < records; i++) {
        producer.send(record(random));
      }
    }
  }

  private void awaitUploads() throws Exception {
    Wait.until(
        "the uploads of " + partition, () -> localRecords() < (long) segmentMib * RECORDS_PER_MIB);
  }

  private long localRecords() throws Exception {
    return offset(OffsetSpec.latest()) - offset(OffsetSpec.earliestLocal());
  }

  private long offset(OffsetSpec which) throws Exception {
    return clients
        .admin()
        .listOffsets(Map.of(partition, which))
        .partitionResult(partition)
        .get()
        .offset();
  }

  /** A record with a random value, which the S3 server cannot compress. */
  private ProducerRecord<byte[], byte[]> record(SplittableRandom random) {
    byte[] value = new byte[RECORD_BYTES];
    random.nextBytes(value);
    return new ProducerRecord<>(partition.topic(), value);
  }
}

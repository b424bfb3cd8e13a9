package io.millrace.bench.workload;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.LimitedDisk;
import io.millrace.bench.cluster.Machine;
import io.millrace.bench.report.Figure;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A consumer reads a backlog that is not in the page cache, beside a steady producer. The backlog
 * has about 300 MB for each second of the run's length, and at most 3 GB.
 *
 * @param content of the producer's records
 */
public record ColdRead(Content content) implements Workload {
  private static final int PARTITIONS = 6;
  private static final int RECORDS_PER_SECOND = 30_000 / LimitedDisk.SLOWDOWN;

  private static final int RECORD_BYTES = 1024;

  /** Enough to displace the backlog from the newest records, which Millrace keeps in memory. */
  private static final long NEWER_RECORDS_PER_NODE = 80_000;

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    long records = 300_000 * Math.min(10, length.toSeconds()) / LimitedDisk.SLOWDOWN;
    List<TopicPartition> backlog = writeOnce(cluster, "backlog", records);
    writeOnce(cluster, "newer", NEWER_RECORDS_PER_NODE * cluster.size());
    Machine.sync();
    try (var load = new SteadyLoad(cluster, RECORDS_PER_SECOND, content);
        var reader = new Reader(cluster, Map.of("auto.offset.reset", "earliest"))) {
      reader.assign(backlog);
      evict(cluster, backlog);
      Meter meter = new Meter(cluster);
      load.forgetDelays();
      reader.start(value -> {});
      reader.finish(records);
      long bytes = records * RECORD_BYTES;
      List<Figure> figures =
          meter.withNotes(
              Figure.rate("MB/s", bytes / 1e6 / meter.seconds()),
              Figure.cost("producer p99, ms", load.millisAt(99)));
      figures.add(meter.diskReadsPerByte(bytes));
      return figures;
    }
  }

  /** One replica is enough, because only leaders are read. */
  private static List<TopicPartition> writeOnce(Cluster cluster, String name, long records)
      throws Exception {
    String topic = name + "." + records;
    if (cluster.clients().createOnce(topic, PARTITIONS, 1, Map.of("min.insync.replicas", "1"))) {
      var payload = new Payload(RECORD_BYTES);
      try (var sender = new Sender(cluster, Sender.FULL_BATCHES)) {
        for (int i = 0; i < records; i++) {
          sender.send(new ProducerRecord<>(topic, i % PARTITIONS, null, payload.value(i)));
        }
        sender.flush();
      }
    }
    return Clients.partitions(topic, PARTITIONS);
  }

  private static void evict(Cluster cluster, List<TopicPartition> partitions) throws Exception {
    for (int id = 1; id <= cluster.size(); id++) {
      for (TopicPartition partition : partitions) {
        for (File segment : cluster.segments(id, partition)) {
          Machine.evict(segment.toPath());
        }
      }
    }
  }
}

package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** A producer that throws as soon as a record has failed, or the disk is nearly full. */
public final class Sender implements AutoCloseable {
  /** Settings that fill a topic quickly, and give both brokers the same batches. */
  static final Map<String, String> FULL_BATCHES =
      Map.of("batch.size", "131072", "linger.ms", "1000");

  private static final long BYTES_PER_DISK_CHECK = 64 << 20;

  private final Cluster cluster;
  private final KafkaProducer<byte[], byte[]> producer;
  private volatile @Nullable Exception failed;
  private final Callback noteFailure =
      (metadata, failure) -> {
        if (failure != null) {
          failed = failure;
        }
      };
  private long bytesUntilDiskCheck;

  public Sender(Cluster cluster, Map<String, String> settings) {
    this.cluster = cluster;
    this.producer = cluster.clients().producer(settings);
  }

  public void send(ProducerRecord<byte[], byte[]> record) throws IOException {
    throwIfFailed();
    bytesUntilDiskCheck -= record.value().length;
    if (bytesUntilDiskCheck < 0) {
      Machine.requireRoom(cluster.directory(), BYTES_PER_DISK_CHECK * cluster.size());
      bytesUntilDiskCheck = BYTES_PER_DISK_CHECK;
    }
    producer.send(record, noteFailure);
  }

  /** Returns when all records are acknowledged. */
  public void flush() throws IOException {
    producer.flush();
    throwIfFailed();
  }

  private void throwIfFailed() throws IOException {
    if (failed != null) {
      throw new IOException("a record was not written: " + failed, failed);
    }
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}

package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;

/** One producer with default settings sends as fast as it can. */
public record Produce(int recordBytes) implements Workload {
  static final int PARTITIONS = 6;
  private static final long RESERVED_BYTES = 4L << 30;
  private static final int RECORD_OVERHEAD = 20;

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    String topic = "produce-" + recordBytes;
    cluster.clients().createOnce(topic, PARTITIONS, cluster.size());
    FileStore disk = Files.getFileStore(cluster.directory());
    long room =
        (disk.getUsableSpace() - RESERVED_BYTES) / (recordBytes + RECORD_OVERHEAD) / cluster.size();
    Meter meter = new Meter(cluster);
    long records =
        send(cluster, topic, sent -> sent % 256 != 0 || (sent < room && meter.isWithin(length)));
    if (records >= room) {
      throw new IOException(
          "the disk "
              + disk
              + " is nearly full. Use a shorter --warm-up, or --out on a larger disk");
    }
    List<Figure> figures = new ArrayList<>(meter.ofBytes(records * recordBytes));
    figures.add(Figure.cost("resident MB", cluster.residentMegabytes()));
    return figures;
  }

  /** Returns the number of records when all are acknowledged. */
  long send(Cluster cluster, String topic, LongPredicate goOn) throws Exception {
    byte[] value = new byte[recordBytes];
    new Random(1).nextBytes(value);
    var record = new ProducerRecord<byte[], byte[]>(topic, value);
    var outcome = new CompletableFuture<Long>();
    Callback check =
        (metadata, failure) -> {
          if (failure != null) {
            outcome.completeExceptionally(failure);
          }
        };
    long sent = 0;
    try (var producer = cluster.clients().producer(Map.of())) {
      for (; goOn.test(sent); sent++) {
        producer.send(record, check);
      }
    }
    outcome.complete(sent);
    return outcome.get();
  }
}

package io.millrace.bench.workload;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** One consumer reads 300 MB from the page cache, again and again. It joins no group. */
public record Consume(int recordBytes) implements Workload {
  private static final long BYTES = 300_000_000;

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    String topic = "consume-" + recordBytes;
    long records = BYTES / recordBytes;
    if (cluster.clients().createOnce(topic, Produce.PARTITIONS, cluster.size())) {
      new Produce(recordBytes).send(cluster, topic, sent -> sent < records);
    }
    var partitions = Clients.partitions(topic, Produce.PARTITIONS);
    // A long poll at the end of the topic would delay the next pass.
    try (var consumer = cluster.clients().consumer(Map.of("fetch.max.wait.ms", 10))) {
      consumer.assign(partitions);
      Meter meter = new Meter(cluster);
      long read = 0;
      while (meter.isWithin(length)) {
        if (read % records == 0) {
          consumer.seekToBeginning(partitions);
        }
        read += consumer.poll(Duration.ofSeconds(1)).count();
      }
      return meter.ofBytes(read * recordBytes);
    }
  }
}

package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/** One producer commits transactions of ten records of 100 B in three partitions. */
public final class Transactions implements Workload {
  private static final String TOPIC = "transactions";
  private static final byte[] VALUE = Payload.of(100);
  private static final int PARTITIONS = 3;

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    cluster.clients().createOnce(TOPIC, PARTITIONS, cluster.size());
    try (var producer = cluster.clients().producer(Map.of("transactional.id", TOPIC))) {
      producer.initTransactions();
      Meter meter = new Meter(cluster);
      long committed = 0;
      for (; meter.isWithin(length); committed++) {
        producer.beginTransaction();
        for (int i = 0; i < 10; i++) {
          producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, VALUE));
        }
        producer.commitTransaction();
      }
      return meter.ofCount("transaction", committed);
    }
  }
}

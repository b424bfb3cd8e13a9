package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.report.Figure;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * One producer sends records that begin with a schema id, as fast as it can.
 *
 * @param checked the side whose topic has schema validation
 * @param listener of that side's registry
 */
public record SchemaRecords(Distribution checked, String listener, int recordBytes, String codec)
    implements Workload {
  private static final int SCHEMA_ID = 1;

  @Override
  public void prepare(Cluster cluster) throws Exception {
    boolean isChecked = cluster.distribution().equals(checked);
    if (isChecked) {
      new SchemaRequests(listener, 1).registerFirstUnder(topic() + "-value");
    }
    Map<String, String> configs =
        Map.of("confluent.value.schema.validation", Boolean.toString(isChecked));
    cluster.clients().createOnce(topic(), Produce.PARTITIONS, cluster.size(), configs);
  }

  private String topic() {
    return "schemas-" + recordBytes + "-" + codec;
  }

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    String topic = topic();
    var payload = new Payload(recordBytes);
    Meter meter = new Meter(cluster);
    long sent = 0;
    try (var sender = new Sender(cluster, Map.of("compression.type", codec))) {
      while (sent % 256 != 0 || meter.isWithin(length)) {
        byte[] value = payload.value(sent++);
        ByteBuffer.wrap(value).put((byte) 0).putInt(SCHEMA_ID);
        sender.send(new ProducerRecord<>(topic, value));
      }
      sender.flush();
    }
    return meter.ofWrittenBytes(sent * recordBytes);
  }

  @Override
  public boolean isSustained() {
    return true;
  }
}

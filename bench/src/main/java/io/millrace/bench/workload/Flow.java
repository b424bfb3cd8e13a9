package io.millrace.bench.workload;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Machine;
import io.millrace.bench.cluster.Needs;
import io.millrace.bench.report.Figure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Usually one producer and a reader. A run ends when every record is acknowledged, read and on
 * disk.
 */
public record Flow(int partitions, Map<String, String> producer, Content content, Set<Trait> traits)
    implements Workload {
  public enum Trait {
    /** Each record has a key of its own, so all partitions get small batches. */
    KEYS,

    /** A consumer reads the records as they arrive. */
    READER,

    /** Sends 3,000 records a second, and measures from when each is due until it is read. */
    PACED,

    /** The topic has {@code flush.messages=1}, so Kafka too flushes before it acknowledges. */
    FLUSH,

    /** Millrace too acknowledges before it flushes, as Kafka does by default. */
    NO_FLUSH,

    /** Eight producers send at once, each from its own thread. */
    EIGHT_PRODUCERS,
    /** The clients use TLS. */
    TLS
  }

  public static final Flow BULK =
      of(100, Map.of("batch.size", "131072", "linger.ms", "1"), Trait.READER);
  public static final Flow KEYED = of(100, Map.of(), Trait.KEYS, Trait.READER);

  public static final Flow ZSTD =
      of(6, Map.of("compression.type", "zstd"), Trait.KEYS, Trait.READER);
  public static final Flow STEADY =
      of(100, Map.of("linger.ms", "1"), Trait.KEYS, Trait.READER, Trait.PACED);

  private static final int RECORD_BYTES = 1024;
  private static final int RECORDS_PER_SECOND = 3000;

  /** A paced run starts this much earlier, because the first records of new clients are slow. */
  private static final Duration LEAD_IN = Duration.ofSeconds(1);

  private static Flow of(int partitions, Map<String, String> producer, Trait... traits) {
    return new Flow(partitions, producer, Content.LETTERS, Set.of(traits));
  }

  public Flow with(Trait trait) {
    Set<Trait> all = EnumSet.of(trait);
    all.addAll(traits);
    return new Flow(partitions, producer, content, all);
  }

  public Flow with(Content other) {
    return new Flow(partitions, producer, other, traits);
  }

  @Override
  public Set<Needs> needs() {
    return has(Trait.TLS) ? Set.of(Needs.TLS_LISTENER) : Set.of();
  }

  @Override
  public boolean isSustained() {
    return !has(Trait.PACED);
  }

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    String topic = createOnce(cluster);
    var payload = new Payload(RECORD_BYTES, content);
    Map<String, String> connection = has(Trait.TLS) ? cluster.tlsClientSettings() : Map.of();
    Map<String, String> settings = new HashMap<>(producer);
    settings.putAll(connection);
    List<Sender> senders = new ArrayList<>();
    try (var reader = new Reader(cluster, connection)) {
      while (senders.size() < (has(Trait.EIGHT_PRODUCERS) ? 8 : 1)) {
        var sender = new Sender(cluster, settings);
        senders.add(sender);
        // Handshakes and the first write to a log are not part of the load.
        for (int partition = 0; partition < partitions; partition++) {
          sender.send(new ProducerRecord<>(topic, partition, null, payload.value(partition)));
        }
        sender.flush();
      }
      if (has(Trait.READER)) {
        reader.assign(Clients.partitions(topic, partitions));
      }
      Machine.sync();
      var run = new Run(this, topic, payload, senders, reader, new Meter(cluster));
      return has(Trait.PACED) ? run.delays(length) : run.throughput(length);
    } finally {
      senders.forEach(Sender::close);
    }
  }

  private String createOnce(Cluster cluster) throws Exception {
    int replicas = cluster.size();
    String topic = "flow.%d.%d".formatted(partitions, replicas);
    Map<String, String> configs = new HashMap<>();

    if (has(Trait.FLUSH)) {
      configs.put("flush.messages", "1");
    }
    if (has(Trait.NO_FLUSH)) {
      configs.putAll(cluster.distribution().topicConfigsWithoutFlushes());
    }
    cluster.clients().createOnce(topic, partitions, replicas, configs);
    return topic;
  }

  private boolean has(Trait trait) {
    return traits.contains(trait);
  }

  private record Run(
      Flow flow, String topic, Payload payload, List<Sender> senders, Reader reader, Meter meter) {
    List<Figure> throughput(Duration length) throws Exception {
      if (flow.has(Trait.READER)) {
        reader.start(value -> {});
      }
      long bytes = finish(Parallel.sum(senders.size(), i -> sendFor(length, senders.get(i))));
      List<Figure> figures = meter.ofWrittenBytes(bytes);
      figures.add(diskWrites(bytes));
      return figures;
    }

    private long sendFor(Duration length, Sender sender) throws IOException {
      long sent = 0;
      while (sent % 256 != 0 || meter.isWithin(length)) {
        send(sender, sent++);
      }
      return sent;
    }

    List<Figure> delays(Duration length) throws Exception {
      var nanos = new Histogram(3);
      long began = System.nanoTime();
      reader.start(value -> {
        long due = ByteBuffer.wrap(value).getLong();
        if (due - began >= LEAD_IN.toNanos()) {
          nanos.recordValue(System.nanoTime() - due);
        }
      });
      long records = RECORDS_PER_SECOND * length.plus(LEAD_IN).toSeconds();
      for (long index = 0; index < records; index++) {
        long due = began + index * 1_000_000_000 / RECORDS_PER_SECOND;
        SteadyLoad.parkUntil(due);
        ByteBuffer.wrap(payload.value(index)).putLong(due);
        send(senders.get(0), index);
      }
      long bytes = finish(records);
      List<Figure> figures =
          meter.withNotes(
              Figure.cost("p50 ms", nanos.getValueAtPercentile(50) / 1e6),
              Figure.cost("p99 ms", nanos.getValueAtPercentile(99) / 1e6),
              meter.cpuPerByte(bytes));
      figures.add(diskWrites(bytes));
      return figures;
    }

    /** Millrace writes journaled records to their segments later, the more partitions are busy. */
    private Figure diskWrites(long bytes) throws Exception {
      Thread.sleep(200 + 2L * flow.partitions());
      return meter.diskWritesPerByte(bytes);
    }

    private void send(Sender sender, long index) throws IOException {
      byte[] key = flow.has(Trait.KEYS) ? Payload.key(index) : null;
      sender.send(new ProducerRecord<>(topic, key, payload.value(index)));
    }

    /** Returns the bytes of all values. */
    private long finish(long records) throws Exception {
      for (Sender sender : senders) {
        sender.flush();
      }
      reader.finish(records);
      return records * RECORD_BYTES;
    }
  }
}

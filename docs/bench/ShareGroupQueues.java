import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/** Millrace or Kafka, with an unmodified kafka-clients. A queue has four partitions, or one for key order. */
final class ShareGroupQueues implements QueueSystem {

  private final String bootstrap;
  private final List<Long> pids;
  private final Admin admin;
  private final KafkaProducer<Integer, byte[]> producer;
  private final Map<String, Kind> kinds = new HashMap<>();
  private int sent;
  private volatile Exception sendFailure;

  ShareGroupQueues(String bootstrap, List<Long> pids) {
    this.bootstrap = bootstrap;
    this.pids = pids;
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    producer = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap, "linger.ms", 0), new IntegerSerializer(), new ByteArraySerializer());
  }

  @Override
  public void create(String queue, Kind kind, int receivers) throws Exception {
    kinds.put(queue, kind);
    NewTopic topic = new NewTopic(queue, partitions(queue), (short) pids.size());
    admin.createTopics(List.of(topic.configs(kind == Kind.DELAYED ? Map.of("share.headers.enable", "true") : Map.of()))).all().get();
  }

  private int partitions(String queue) {
    return kinds.get(queue) == Kind.KEY_ORDER ? 1 : 4;
  }

  @Override
  public void send(String queue, int key, long dueMillis, byte[] value) {
    var record = new ProducerRecord<Integer, byte[]>(queue, sent++ % partitions(queue), key < 0 ? null : key, value);
    if (dueMillis > 0) {
      record.headers().add("deliver-at", Long.toString(dueMillis).getBytes());
    }
    producer.send(record, (metadata, failure) -> {
      if (failure != null) {
        sendFailure = failure;
      }
    });
  }

  @Override
  public void flush() throws Exception {
    producer.flush();
    if (sendFailure != null) {
      throw sendFailure;
    }
  }

  @Override
  public Receiver open(String queue, String group, int index, int perPoll) throws Exception {
    if (index == 0) {
      List<AlterConfigOp> changes = new ArrayList<>(List.of(set("share.auto.offset.reset", "earliest")));
      if (kinds.get(queue) == Kind.KEY_ORDER) {
        changes.add(set("share.order", "key"));
      }
      admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes)).all().get();
    }
    // The client's default mode takes whole batches and fetches ahead, so it cannot give an exact number.
    String mode = perPoll == QueueBench.MANY ? "batch_optimized" : "record_limit";
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", group, "max.poll.records", perPoll,
        "share.acknowledgement.mode", "explicit", "share.acquire.mode", mode, "enable.metrics.push", false);
    var consumer = new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(queue));
    return new ShareReceiver(consumer);
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  @Override
  public long memory() throws Exception {
    long bytes = 0;
    for (long pid : pids) {
      String histogram = QueueSystem.run("jcmd", Long.toString(pid), "GC.class_histogram");
      bytes += Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
    return bytes;
  }

  private record ShareReceiver(KafkaShareConsumer<byte[], byte[]> consumer) implements Receiver {
    @Override
    public void poll(Predicate<ByteBuffer> handler) {
      for (var record : consumer.poll(Duration.ofMillis(200))) {
        consumer.acknowledge(record, handler.test(ByteBuffer.wrap(record.value())) ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
      }
    }

    @Override
    public void confirm() {
      for (var failure : consumer.commitSync().values()) {
        if (failure.isPresent()) {
          throw failure.get();
        }
      }
    }

    @Override
    public int hold() {
      return consumer.poll(Duration.ofMillis(200)).count();
    }

    @Override
    public void close() {
      consumer.close();
    }
  }
}

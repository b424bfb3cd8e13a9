package io.millrace.bench.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Apache Kafka's Java clients for one cluster. Producers and consumers have their default settings.
 */
public final class Clients implements AutoCloseable {
  /** Asking for thousands of partitions more often would be a load of its own. */
  public static final long LARGE_POLL_MILLIS = 500;

  private final String bootstrap;
  private final Map<String, String> login;
  private final Admin admin;
  private final Set<String> topics = ConcurrentHashMap.newKeySet();

  Clients(String bootstrap, Map<String, String> login) {
    this.bootstrap = bootstrap;
    this.login = login;
    this.admin =
        Admin.create(
            with(
                Map.of(
                    "reconnect.backoff.max.ms",
                    50,
                    "retry.backoff.max.ms",
                    100,
                    "metadata.recovery.strategy",
                    "none")));
  }

  public String bootstrap() {
    return bootstrap;
  }

  public Admin admin() {
    return admin;
  }

  public KafkaProducer<byte[], byte[]> producer(Map<String, ?> settings) {
    return new KafkaProducer<>(
        with(settings), new ByteArraySerializer(), new ByteArraySerializer());
  }

  public KafkaConsumer<byte[], byte[]> consumer(Map<String, ?> settings) {
    return new KafkaConsumer<>(
        with(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Lets a new share group begin with the oldest messages. */
  public void receiveFromEarliest(String groupId) throws InterruptedException, ExecutionException {
    var group = new ConfigResource(ConfigResource.Type.GROUP, groupId);
    var earliest =
        new AlterConfigOp(
            new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(group, List.of(earliest))).all().get();
  }

  public KafkaShareConsumer<byte[], byte[]> receiver(Map<String, ?> settings) {
    return new KafkaShareConsumer<>(
        with(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /**
   * Creates the topic at the first call, and waits until its leaders answer. Returns whether it is
   * new.
   */
  public boolean createOnce(String topic, int partitions, int replicas) throws Exception {
    return createOnce(topic, partitions, replicas, Map.of());
  }

  public boolean createOnce(String topic, int partitions, int replicas, Map<String, String> configs)
      throws Exception {
    if (!topics.add(topic)) {
      return false;
    }
    admin
        .createTopics(List.of(new NewTopic(topic, partitions, (short) replicas).configs(configs)))
        .all()
        .get();
    var ends =
        partitions(topic, partitions).stream()
            .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
    Wait.until(
        "the leaders of " + topic, () -> admin.listOffsets(ends).all().get().size() == partitions);
    return true;
  }

  /** Waits until all replicas are in sync, and elects the preferred leaders. */
  public void restoreLeaders() throws Exception {
    Wait.until(
        "all replicas to be in sync",
        LARGE_POLL_MILLIS,
        () -> describeAll().allMatch(one -> one.isr().size() == one.replicas().size()));
    Wait.until(
        "the preferred leaders",
        LARGE_POLL_MILLIS,
        () -> {
          if (describeAll().allMatch(one -> one.replicas().get(0).equals(one.leader()))) {
            return true;
          }
          admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
          return false;
        });
  }

  private Stream<TopicPartitionInfo> describeAll() throws InterruptedException, ExecutionException {
    return admin.describeTopics(topics).allTopicNames().get().values().stream()
        .flatMap(topic -> topic.partitions().stream());
  }

  /** Deletes all topics but the internal ones, and returns their names. */
  Set<String> deleteTopics() throws InterruptedException, ExecutionException {
    Set<String> all = admin.listTopics().names().get();
    admin.deleteTopics(all).all().get();
    topics.clear();
    return all;
  }

  public List<TopicPartitionInfo> describe(String topic)
      throws InterruptedException, ExecutionException {
    return Objects.requireNonNull(
            admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic))
        .partitions();
  }

  public static List<TopicPartition> partitions(String topic, int count) {
    return IntStream.range(0, count).mapToObj(index -> new TopicPartition(topic, index)).toList();
  }

  /** Adds the brokers' addresses and the login, unless the settings have their own. */
  public Map<String, Object> with(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(login);
    all.put("bootstrap.servers", bootstrap);
    all.putAll(settings);
    return all;
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}

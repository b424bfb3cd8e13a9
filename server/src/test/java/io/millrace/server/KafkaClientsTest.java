package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.AlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.AlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.AlterConfigsResponse;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.server.embedded.EmbeddedCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Apache's own clients against a single node in this process. */
@NullUnmarked // an unexpected null fails the test
class KafkaClientsTest {
  @TempDir static Path directory;
  private static Node node;

  @BeforeAll
  static void start() {
    node = EmbeddedCluster.startNode(EmbeddedCluster.planNode(directory));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Map<String, Object> client() {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", "localhost:" + node.port());
    return config;
  }

  private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
    Map<String, Object> config = client();
    config.put("request.timeout.ms", 10_000);
    config.put("delivery.timeout.ms", 30_000);
    config.putAll(more);
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static KafkaConsumer<byte[], byte[]> consumer() {
    return consumer("read_uncommitted");
  }

  private static KafkaConsumer<byte[], byte[]> consumer(String isolation) {
    Map<String, Object> config = client();
    config.put("isolation.level", isolation);
    config.put("auto.offset.reset", "earliest");
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private static List<ConsumerRecord<byte[], byte[]>> readAll(String topic, int count) {
    return readAll(topic, count, "read_uncommitted");
  }

  private static List<ConsumerRecord<byte[], byte[]>> readAll(
      String topic, int count, String isolation) {
    List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(isolation)) {
      TopicPartition partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      while (read.size() < count && System.nanoTime() < deadline) {
        consumer.poll(Duration.ofMillis(200)).forEach(read::add);
      }
    }
    return read;
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
  void everyCodec_roundTripsKeysValuesHeadersNullsAndTimestamps(String codec) throws Exception {
    // given
    String topic = "codec-" + codec;

    // when
    List<RecordMetadata> sent = new ArrayList<>();
    try (KafkaProducer<byte[], byte[]> producer =
        producer(Map.of("compression.type", codec, "linger.ms", 20))) {
      List<Future<RecordMetadata>> futures = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        byte[] key = i % 3 == 0 ? null : ("key-" + i).getBytes(StandardCharsets.UTF_8);
        byte[] value =
            i % 5 == 0 ? null : ("value-" + i).repeat(20).getBytes(StandardCharsets.UTF_8);
        ProducerRecord<byte[], byte[]> record =
            new ProducerRecord<>(topic, 0, 1_700_000_000_000L + i, key, value);
        record
            .headers()
            .add(new RecordHeader("h", new byte[] {(byte) i}))
            .add(new RecordHeader("n", null));
        futures.add(producer.send(record));
      }
      for (var future : futures) {
        sent.add(future.get(30, TimeUnit.SECONDS));
      }
    }
    List<ConsumerRecord<byte[], byte[]>> read = readAll(topic, 100);

    // then
    assertThat(sent.get(99).offset()).isEqualTo(99);
    assertThat(read).hasSize(100);
    for (int i = 0; i < 100; i++) {
      ConsumerRecord<byte[], byte[]> record = read.get(i);
      assertThat(record.offset()).isEqualTo(i);
      assertThat(record.timestamp()).isEqualTo(1_700_000_000_000L + i);
      assertThat(record.key() == null).isEqualTo(i % 3 == 0);
      assertThat(record.value() == null).isEqualTo(i % 5 == 0);
      assertThat(record.headers().lastHeader("h").value()).containsExactly((byte) i);
      assertThat(record.headers().lastHeader("n").value()).isNull();
    }
  }

  @Test
  void recordAtTheSizeLimit_isAccepted_andALargerOneIsRejected() throws Exception {
    // given: a batch may have 1,048,588 bytes, its header, the record's lengths and overhead
    // included
    Map<String, Object> big = Map.of("max.request.size", 4_000_000, "batch.size", 0);
    try (KafkaProducer<byte[], byte[]> producer = producer(big)) {
      // when
      RecordMetadata sent =
          producer
              .send(new ProducerRecord<>("big", 0, null, new byte[1_048_500]))
              .get(20, TimeUnit.SECONDS);

      // then
      assertThat(sent.offset()).isZero();
      assertThatThrownBy(
              () ->
                  producer
                      .send(new ProducerRecord<>("big", 0, null, new byte[1_048_600]))
                      .get(20, TimeUnit.SECONDS))
          .hasCauseInstanceOf(RecordTooLargeException.class);
    }
    assertThat(readAll("big", 1).get(0).value()).hasSize(1_048_500);
  }

  @Test
  void newTopic_acceptsItsFirstRecordAtOnce() throws Exception {
    try (Admin admin = Admin.create(client());
        KafkaProducer<byte[], byte[]> producer =
            producer(Map.of("retries", 0, "enable.idempotence", false, "acks", "all"))) {
      for (int i = 0; i < 20; i++) {
        String topic = "just-created-" + i;
        admin.createTopics(List.of(new NewTopic(topic, 3, (short) 1))).all().get();

        long offset =
            producer.send(new ProducerRecord<>(topic, 2, null, new byte[1])).get().offset();

        assertThat(offset).isZero();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1", "all"})
  void everyAcksSetting_deliversInOrder(String acks) throws Exception {
    String topic = "acks-" + acks;
    try (KafkaProducer<byte[], byte[]> producer =
        producer(Map.of("acks", acks, "enable.idempotence", acks.equals("all")))) {
      for (int i = 0; i < 50; i++) {
        producer.send(new ProducerRecord<>(topic, 0, null, new byte[] {(byte) i}));
      }
      producer.flush();
    }

    List<ConsumerRecord<byte[], byte[]>> read = readAll(topic, 50);

    assertThat(read)
        .extracting(record -> (int) record.value()[0])
        .containsExactlyElementsOf(upTo(50));
  }

  private static List<Integer> upTo(int end) {
    List<Integer> numbers = new ArrayList<>();
    for (int i = 0; i < end; i++) {
      numbers.add(i);
    }
    return numbers;
  }

  @Test
  void offsetsForTimes_findTheFirstRecordAtOrAfterTheTimestamp() throws Exception {
    try (KafkaProducer<byte[], byte[]> producer = producer(Map.of())) {
      for (int i = 0; i < 10; i++) {
        producer
            .send(new ProducerRecord<>("times", 0, 1000L * i, null, new byte[1]))
            .get(20, TimeUnit.SECONDS);
      }
    }
    TopicPartition partition = new TopicPartition("times", 0);
    try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
      assertThat(consumer.offsetsForTimes(Map.of(partition, 4500L)).get(partition).offset())
          .isEqualTo(5);
      assertThat(consumer.offsetsForTimes(Map.of(partition, 99_000L)).get(partition)).isNull();
      assertThat(consumer.beginningOffsets(List.of(partition))).containsEntry(partition, 0L);
      assertThat(consumer.endOffsets(List.of(partition))).containsEntry(partition, 10L);
    }
  }

  @Test
  void consumerOfManyPartitions_getsThemAllOverOneSession() throws Exception {
    try (Admin admin = Admin.create(client())) {
      admin
          .createTopics(List.of(new NewTopic("many", 20, (short) 1)))
          .all()
          .get(20, TimeUnit.SECONDS);
    }
    try (KafkaProducer<byte[], byte[]> producer = producer(Map.of())) {
      for (int i = 0; i < 200; i++) {
        producer.send(new ProducerRecord<>("many", i % 20, null, new byte[] {(byte) i}));
      }
      producer.flush();
    }
    List<TopicPartition> partitions =
        upTo(20).stream().map(i -> new TopicPartition("many", i)).toList();
    int read = 0;
    try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
      consumer.assign(partitions);
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      while (read < 200 && System.nanoTime() < deadline) {
        read += consumer.poll(Duration.ofMillis(200)).count();
      }
    }
    assertThat(read).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({"none, zstd", "gzip, lz4", "zstd, uncompressed"})
  void topicCompressionType_isAppliedToItsRecords(String sent, String wanted) throws Exception {
    // given
    String topic = "compressed-" + wanted;
    try (Admin admin = Admin.create(client())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic(topic, 1, (short) 1).configs(Map.of("compression.type", wanted))))
          .all()
          .get(20, TimeUnit.SECONDS);
    }

    // when
    byte[] value = new byte[100_000];
    try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("compression.type", sent))) {
      producer.send(new ProducerRecord<>(topic, 0, null, value)).get(20, TimeUnit.SECONDS);
    }

    // then
    long size;
    try (Admin admin = Admin.create(client())) {
      size =
          admin
              .describeLogDirs(List.of(1))
              .allDescriptions()
              .get(20, TimeUnit.SECONDS)
              .get(1)
              .values()
              .iterator()
              .next()
              .replicaInfos()
              .get(new TopicPartition(topic, 0))
              .size();
    }
    assertThat(readAll(topic, 1).get(0).value()).isEqualTo(value);
    assertThat(size > 50_000).isEqualTo(wanted.equals("uncompressed"));
  }

  @Test
  void validatingANewTopic_returnsTheConfigsThatItWouldHave() throws Exception {
    try (Admin admin = Admin.create(client())) {
      NewTopic topic = new NewTopic("planned", 1, (short) 1).configs(Map.of("retention.ms", "7"));

      Config config =
          admin
              .createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true))
              .config("planned")
              .get();

      assertThat(config.get("retention.ms").value()).isEqualTo("7");
      assertThat(config.get("segment.ms").isDefault()).isTrue();
    }
  }

  @Test
  void metadataOfAMissingTopic_hasTheAuthorizedOperations() {
    MetadataRequest request =
        MetadataRequest.builder()
            .topics(List.of(MetadataRequest.MetadataRequestTopic.builder().name("missing").build()))
            .allowAutoTopicCreation(false)
            .includeTopicAuthorizedOperations(true)
            .build();

    var topic = ((MetadataResponse) GroupCalls.send(node, request)).topics().get(0);

    assertThat(topic.errorCode()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(topic.topicAuthorizedOperations()).isPositive();
  }

  @Test
  void timestampTooFarInThePast_isRefused() throws Exception {
    try (Admin admin = Admin.create(client());
        KafkaProducer<byte[], byte[]> producer = producer(Map.of())) {
      Map<String, String> lastHour = Map.of("message.timestamp.before.max.ms", "3600000");
      admin
          .createTopics(List.of(new NewTopic("recent", 1, (short) 1).configs(lastHour)))
          .all()
          .get(20, TimeUnit.SECONDS);
      long now = System.currentTimeMillis();

      producer.send(new ProducerRecord<>("recent", 0, now - 3_000_000, null, new byte[1])).get();
      assertThatThrownBy(
              () ->
                  producer
                      .send(new ProducerRecord<>("recent", 0, now - 4_000_000, null, new byte[1]))
                      .get())
          .hasCauseInstanceOf(InvalidTimestampException.class)
          .hasMessageContaining("message.timestamp.before.max.ms");
    }
    try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("linger.ms", "20000"))) {
      var good = producer.send(new ProducerRecord<>("recent", 0, null, new byte[1]));
      var old = producer.send(new ProducerRecord<>("recent", 0, 1L, null, new byte[1]));
      producer.flush();
      assertThatThrownBy(old::get).hasMessageContaining("message.timestamp.before.max.ms");
      assertThatThrownBy(good::get).hasMessageContaining("part of a batch");
    }
  }

  @Test
  void legacyAlterConfigs_replacesAllConfigsOfATopicOrBroker() throws Exception {
    try (Admin admin = Admin.create(client())) {
      Map<String, String> before = Map.of("retention.ms", "60000", "segment.ms", "60000");
      admin
          .createTopics(List.of(new NewTopic("replaced", 1, (short) 1).configs(before)))
          .all()
          .get(20, TimeUnit.SECONDS);
      ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
      ConfigEntry throttle = new ConfigEntry("leader.replication.throttled.rate", "1000000");
      ConfigEntry drain = new ConfigEntry("broker.drain.enable", "false");
      admin
          .incrementalAlterConfigs(
              Map.of(
                  broker,
                  List.of(
                      new AlterConfigOp(throttle, AlterConfigOp.OpType.SET),
                      new AlterConfigOp(drain, AlterConfigOp.OpType.SET))))
          .all()
          .get();
      AlterConfigsRequest request =
          AlterConfigsRequest.builder()
              .resources(
                  List.of(
                      new AlterConfigsResource(
                          (byte) 2, "replaced", List.of(new AlterableConfig("retention.ms", "7"))),
                      new AlterConfigsResource(
                          (byte) 2, "none", List.of(new AlterableConfig("retention.ms", "7"))),
                      new AlterConfigsResource(
                          (byte) 2,
                          "__consumer_offsets",
                          List.of(new AlterableConfig("min.insync.replicas", "1"))),
                      new AlterConfigsResource(
                          (byte) 4,
                          "1",
                          List.of(new AlterableConfig("producer.id.expiration.ms", "700000000")))))
              .build();

      AlterConfigsResponse response = (AlterConfigsResponse) GroupCalls.send(node, request);

      Map<String, Short> errors = new HashMap<>();
      response.responses().forEach(one -> errors.put(one.resourceName(), one.errorCode()));
      assertThat(errors)
          .containsEntry("replaced", ErrorCode.NONE.code())
          .containsEntry("none", ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code())
          // It would reset cleanup.policy, and delete offsets.
          .containsEntry("__consumer_offsets", ErrorCode.INVALID_CONFIG.code())
          .containsEntry("1", ErrorCode.NONE.code());
      assertThat(config(admin, broker).get("producer.id.expiration.ms").value())
          .isEqualTo("700000000");
      assertThat(config(admin, broker).get(throttle.name())).isNull();
      assertThat(config(admin, broker).get(drain.name()).source())
          .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG);
      Config after = config(admin, new ConfigResource(ConfigResource.Type.TOPIC, "replaced"));
      assertThat(after.get("retention.ms").value()).isEqualTo("7");
      assertThat(after.get("segment.ms").isDefault()).isTrue();
    }
  }

  @Test
  void unregisterBroker_isRejectedForLiveAndUnknownBrokers() {
    try (Admin admin = Admin.create(client())) {
      assertThatThrownBy(() -> admin.unregisterBroker(1).all().get())
          .hasCauseInstanceOf(InvalidRequestException.class)
          .hasMessageContaining("broker 1 is alive");
      assertThatThrownBy(() -> admin.unregisterBroker(7).all().get())
          .hasCauseInstanceOf(BrokerIdNotRegisteredException.class);
    }
  }

  @Test
  void accessControlLists_areDisabled() {
    AclBinding binding =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
            new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.ALLOW));
    try (Admin admin = Admin.create(client())) {
      assertThatThrownBy(() -> admin.describeAcls(AclBindingFilter.ANY).values().get())
          .hasCauseInstanceOf(SecurityDisabledException.class);
      assertThatThrownBy(() -> admin.createAcls(List.of(binding)).all().get())
          .hasCauseInstanceOf(SecurityDisabledException.class);
      assertThatThrownBy(() -> admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get())
          .hasCauseInstanceOf(SecurityDisabledException.class);
    }
  }

  @Test
  void replicationFactorsOfTheBroker_areValid() throws Exception {
    try (Admin admin = Admin.create(client())) {
      Config broker = config(admin, new ConfigResource(ConfigResource.Type.BROKER, "1"));

      assertThat(broker.get("default.replication.factor").value()).isEqualTo("1");
      assertThat(broker.get("offsets.topic.replication.factor").value()).isEqualTo("1");
      assertThat(broker.get("min.insync.replicas").value()).isEqualTo("1");
    }
  }

  @Test
  void administration_createsDescribesGrowsChangesAndDeletes() throws Exception {
    try (Admin admin = Admin.create(client())) {
      // create
      admin
          .createTopics(
              List.of(new NewTopic("admin", 2, (short) 1).configs(Map.of("retention.ms", "60000"))))
          .all()
          .get(20, TimeUnit.SECONDS);
      assertThat(admin.listTopics().names().get(20, TimeUnit.SECONDS)).contains("admin");
      // describe
      TopicDescription description =
          admin
              .describeTopics(List.of("admin"))
              .allTopicNames()
              .get(20, TimeUnit.SECONDS)
              .get("admin");
      assertThat(description.partitions()).hasSize(2);
      assertThat(description.partitions().get(0).leader().id()).isEqualTo(1);
      ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, "admin");
      assertThat(config(admin, resource).get("retention.ms").value()).isEqualTo("60000");
      assertThat(config(admin, resource).get("retention.ms").source())
          .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
      // grow
      admin
          .createPartitions(Map.of("admin", NewPartitions.increaseTo(5)))
          .all()
          .get(20, TimeUnit.SECONDS);
      assertThat(
              admin
                  .describeTopics(List.of("admin"))
                  .allTopicNames()
                  .get(20, TimeUnit.SECONDS)
                  .get("admin")
                  .partitions())
          .hasSize(5);
      // change
      AlterConfigOp set =
          new AlterConfigOp(new ConfigEntry("retention.ms", "5000"), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all().get(20, TimeUnit.SECONDS);
      assertThat(config(admin, resource).get("retention.ms").value()).isEqualTo("5000");
      // the cluster
      assertThat(admin.describeCluster().nodes().get(20, TimeUnit.SECONDS)).hasSize(1);
      assertThat(admin.describeCluster().clusterId().get(20, TimeUnit.SECONDS))
          .isEqualTo(node.image().cluster().clusterId());
      assertThat(admin.describeMetadataQuorum().quorumInfo().get(20, TimeUnit.SECONDS).leaderId())
          .isEqualTo(1);
      ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
      assertThat(config(admin, broker).get("node.id").value()).isEqualTo("1");
      // delete
      admin.deleteTopics(List.of("admin")).all().get(20, TimeUnit.SECONDS);
      assertThat(admin.listTopics().names().get(20, TimeUnit.SECONDS)).doesNotContain("admin");
    }
  }

  private static Config config(Admin admin, ConfigResource resource) throws Exception {
    return admin.describeConfigs(List.of(resource)).all().get(20, TimeUnit.SECONDS).get(resource);
  }

  @Test
  void groupConfigs_defaultToTheNodeSettings_untilOverridden() throws Exception {
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "readers");
    try (Admin admin = Admin.create(client())) {
      assertThat(config(admin, group).get("consumer.session.timeout.ms").value())
          .isEqualTo("45000");
      alter(admin, group, "50000");
      assertThat(config(admin, group).get("consumer.session.timeout.ms").value())
          .isEqualTo("50000");
      assertThatThrownBy(() -> alter(admin, group, "5000"))
          .hasMessageContaining("must be less than consumer.session.timeout.ms=5000");
    }
  }

  private static void alter(Admin admin, ConfigResource group, String sessionTimeout)
      throws Exception {
    AlterConfigOp set =
        new AlterConfigOp(
            new ConfigEntry("consumer.session.timeout.ms", sessionTimeout),
            AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(group, List.of(set))).all().get(20, TimeUnit.SECONDS);
  }

  @ParameterizedTest
  @CsvSource({
    "a/b, 1, 1, InvalidTopicException",
    ".., 1, 1, InvalidTopicException",
    "'ctrl\u0001', 1, 1, InvalidTopicException",
    "LONG, 1, 1, InvalidTopicException",
    "zero, 0, 1, InvalidPartitionsException",
    "billion, 1000000000, 1, InvalidPartitionsException",
    "factor, 1, 3, InvalidReplicationFactorException",
    "none, 1, 0, InvalidReplicationFactorException",
  })
  void invalidTopic_isRejectedWithTheMatchingError(
      String name, int partitions, short factor, String error) {
    String topic = name.equals("LONG") ? "x".repeat(250) : name;
    try (Admin admin = Admin.create(client())) {
      assertThatThrownBy(
              () ->
                  admin
                      .createTopics(
                          List.of(
                              new NewTopic(topic, Optional.of(partitions), Optional.of(factor))))
                      .all()
                      .get(20, TimeUnit.SECONDS))
          .satisfies(
              thrown -> assertThat(thrown.getCause().getClass().getSimpleName()).isEqualTo(error));
    }
  }

  @Test
  void partitionsMinusOne_usesTheDefault() throws Exception {
    try (Admin admin = Admin.create(client())) {
      admin
          .createTopics(List.of(new NewTopic("defaults", Optional.empty(), Optional.empty())))
          .all()
          .get(20, TimeUnit.SECONDS);
      assertThat(node.image().topics().topic("defaults").partitions()).hasSize(1);
    }
  }

  @Test
  void unknownTopicConfig_isRefused() {
    try (Admin admin = Admin.create(client())) {
      assertThatThrownBy(
              () ->
                  admin
                      .createTopics(
                          List.of(
                              new NewTopic("bad-config", 1, (short) 1)
                                  .configs(Map.of("retention.mss", "1"))))
                      .all()
                      .get(20, TimeUnit.SECONDS))
          .hasCauseInstanceOf(InvalidConfigurationException.class)
          .hasMessageContaining("did you mean retention.ms?");
    }
  }

  @Test
  void abortedRecords_areHiddenFromReadCommitted() {
    try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      for (String value : List.of("kept", "dropped", "kept too")) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("ledger", value.getBytes(StandardCharsets.UTF_8)));
        producer.flush(); // an abort drops what was not sent
        if (value.startsWith("kept")) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }

    assertThat(readAll("ledger", 2, "read_committed"))
        .extracting(record -> new String(record.value(), StandardCharsets.UTF_8))
        .containsExactly("kept", "kept too");
    assertThat(readAll("ledger", 3)).hasSize(3);
  }
}

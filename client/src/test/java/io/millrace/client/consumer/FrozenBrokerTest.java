package io.millrace.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Admin;
import io.millrace.client.ClientConfig;
import io.millrace.client.NewTopic;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Serializers;
import io.millrace.client.admin.ClusterAdmin;
import io.millrace.client.cluster.ClientRuntime;
import io.millrace.client.consumer.GroupHarness.Member;
import io.millrace.client.producer.BatchingProducer;
import io.millrace.client.simulated.FakeBrokers;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.millrace.protocol.message.ProduceResponse.TopicProduceResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the client against a broker that keeps its connections open but never responds, in
 * simulated time.
 */
@Timeout(60)
class FrozenBrokerTest {
  private static final String BOOTSTRAP = "localhost:9090,localhost:9091,localhost:9092";
  private static final ProducerRecord<byte[], byte[]> RECORD =
      ProducerRecord.of(FakeBrokers.TOPIC, new byte[1]);

  private final GroupHarness harness = new GroupHarness(4, 7);
  private final FakeBrokers brokers = harness.brokers;
  private int frozen = -1;

  @BeforeEach
  void script() {
    brokers.fault = this::answer;
  }

  @Test
  void producer_movesToTheNewLeader() {
    frozen = 0;
    assertEndsSoonAfter(producer().trySend(RECORD), () -> brokers.leader = 2);
  }

  @Test
  void slowLeaderThatIsNotReplaced_getsNoRetry_andCausesFewQuestions() {
    frozen = 0;
    producer().trySend(RECORD);

    harness.loop.advanceMillis(25_000);

    assertThat(brokers.seen).filteredOn(ProduceRequest.class::isInstance).hasSize(1);
    assertThat(brokers.seen).filteredOn(MetadataRequest.class::isInstance).hasSizeLessThan(50);
  }

  @Test
  void longPoll_isNotOverdue() {
    var consumer =
        harness.member(builder -> builder.fetchWait(1, Duration.ofSeconds(4))).consumer();
    consumer.assign(List.of(GroupHarness.partition(0)));
    consumer.poll(Duration.ofSeconds(1));
    brokers.seen.clear();

    consumer.poll(Duration.ofSeconds(20));

    assertThat(brokers.seen).isNotEmpty().noneMatch(MetadataRequest.class::isInstance);
  }

  @Test
  void consumer_movesToTheNewLeader() {
    var consumer = harness.alone().consumer();
    frozen = 0;
    consumer.poll(Duration.ofSeconds(2));

    brokers.leader = 2;
    brokers.produce(1);

    assertThat(consumer.poll(Duration.ofMillis(500)).count()).isOne();
  }

  @Test
  void offsetLookup_movesToTheNewLeader() {
    var consumer = harness.alone().consumer();
    frozen = 0;
    assertEndsSoonAfter(
        consumer.endOffsets(List.of(GroupHarness.partition(0))), () -> brokers.leader = 2);
  }

  @Test
  void commit_movesToTheNewCoordinator() {
    Member member = harness.alone();
    frozen = brokers.coordinator;
    assertEndsSoonAfter(GroupHarness.commit(member, 7), () -> brokers.coordinator = 2);
  }

  @Test
  void adminCallForAGroup_movesToTheNewCoordinator() {
    frozen = brokers.coordinator;
    var offsets = Map.of(GroupHarness.partition(0), new OffsetAndMetadata(1, 3, ""));
    assertEndsSoonAfter(
        admin().alterGroupOffsets("group", offsets).values().iterator().next(),
        () -> brokers.coordinator = 2);
  }

  @Test
  void adminCallsToAnyBroker_leaveOneThatWasFenced() {
    frozen = 2;
    Admin admin = admin();
    var calls =
        Stream.generate(() -> admin.createTopic(NewTopic.of("new", 1, 1)))
            .limit(20)
            .toArray(CompletableFuture<?>[]::new);
    assertEndsSoonAfter(
        CompletableFuture.allOf(calls),
        () -> {
          brokers.brokers = 2;
          harness.loop.advanceMillis(1_000); // a bootstrap address is tried once more
        });
  }

  @Test
  void slowAdminCall_toAnotherNameOfALiveBroker_isNotRepeated() {
    brokers.brokers = 2;
    brokers.fault =
        (port, request) ->
            request instanceof CreateTopicsRequest ? new CompletableFuture<>() : null;
    Admin admin = admin();
    for (int i = 0; i < 20; i++) {
      admin.createTopic(NewTopic.of("new", 1, 1));
    }

    harness.loop.advanceMillis(10_000);

    assertThat(brokers.seen).filteredOn(CreateTopicsRequest.class::isInstance).hasSize(20);
  }

  private void assertEndsSoonAfter(CompletableFuture<?> call, Runnable replacement) {
    harness.loop.advanceMillis(2_000);
    assertThat(call).isNotDone();
    replacement.run();
    harness.loop.advanceMillis(500);
    assertThat(call).isCompleted();
  }

  private Producer<byte[], byte[]> producer() {
    var config = Producer.builder().bootstrapServers(BOOTSTRAP).idempotence(false).config();
    return BatchingProducer.start(
        config, Serializers.bytes(), Serializers.bytes(), runtime(config.client()));
  }

  private Admin admin() {
    ClientConfig config = Admin.builder().bootstrapServers(BOOTSTRAP).config();
    return ClusterAdmin.start(config, runtime(config));
  }

  private ClientRuntime runtime(ClientConfig config) {
    return new ClientRuntime(
        config, harness.loop, harness.loop, harness.links, harness.random, false);
  }

  private @Nullable CompletableFuture<ResponseMessage> answer(int port, RequestMessage request) {
    if (port == FakeBrokers.FIRST_PORT + frozen) {
      return new CompletableFuture<>();
    }
    if (request instanceof ProduceRequest produce) {
      int index = produce.topicData().get(0).partitionData().get(0).index();
      var topic =
          TopicProduceResponse.builder()
              .name(FakeBrokers.TOPIC)
              .partitionResponses(List.of(PartitionProduceResponse.builder().index(index).build()))
              .build();
      return CompletableFuture.completedFuture(
          ProduceResponse.builder().responses(List.of(topic)).build());
    }
    if (request instanceof CreateTopicsRequest) {
      var topic = CreatableTopicResult.builder().name("new").build();
      return CompletableFuture.completedFuture(
          CreateTopicsResponse.builder().topics(List.of(topic)).build());
    }
    return null;
  }
}

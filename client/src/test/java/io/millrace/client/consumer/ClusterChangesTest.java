package io.millrace.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.TopicPartition;
import io.millrace.client.consumer.GroupHarness.Member;
import io.millrace.client.simulated.FakeBrokers;
import io.millrace.client.simulated.FakeGroup;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.OffsetCommitRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A consumer while brokers and topics are replaced, in simulated time. */
@Timeout(60)
class ClusterChangesTest {
  private static final Uuid NEW_ID = new Uuid(0x3333, 0x4444);

  private final GroupHarness harness = new GroupHarness(1, 7);
  private final FakeBrokers brokers = harness.brokers;

  /** A consumer without a subscription that has read the first ten records. */
  private Consumer<String, String> reader(String bootstrap) {
    brokers.produce(10);
    Consumer<String, String> consumer =
        harness.member(builder -> builder.bootstrapServers(bootstrap)).consumer();
    consumer.assign(List.of(GroupHarness.partition(0)));
    assertThat(read(consumer, 1)).hasSize(10);
    return consumer;
  }

  /** The offsets of the records that arrive in this time. */
  private List<Long> read(Consumer<String, String> consumer, int seconds) {
    List<Long> offsets = new ArrayList<>();
    for (int i = 0; i < 100 * seconds; i++) {
      for (ConsumerRecord<String, String> record : consumer.poll(Duration.ZERO)) {
        offsets.add(record.offset());
      }
      harness.loop.advanceNanos(GroupHarness.SECOND / 100);
    }
    return offsets;
  }

  @Test
  void newPartition_isNotStarvedByTheBacklogOfAnother() {
    GroupHarness two = new GroupHarness(2, 7);
    two.brokers.produce(2_000);
    var consumer = two.member(builder -> builder.maxPollRecords(3)).consumer();
    consumer.assign(List.of(GroupHarness.partition(0)));
    two.loop.advanceMillis(1_000);
    consumer.assign(List.of(GroupHarness.partition(0), GroupHarness.partition(1)));
    two.loop.advanceMillis(1_000);

    Set<TopicPartition> read = new HashSet<>();
    for (int i = 0; i < 4; i++) {
      read.addAll(consumer.poll(Duration.ZERO).partitions());
    }

    assertThat(read).hasSize(2);
  }

  @Test
  void topicThatIsCreatedAgain_isReadFromItsStart() {
    Consumer<String, String> consumer = reader("localhost:9090");

    brokers.topicId = NEW_ID;
    brokers.produce(5);

    assertThat(read(consumer, 5)).hasSize(15).startsWith(0L);
  }

  /** A consumer that continues at offset 12 of epoch 4, while the leader of epoch 3 ends at 10. */
  private Consumer<String, String> aheadOfItsLeader() {
    brokers.produce(10);
    brokers.group.offsets.put(0, new FakeGroup.Committed(12, 4, ""));
    Consumer<String, String> consumer = harness.member(builder -> builder).consumer();
    consumer.assign(List.of(GroupHarness.partition(0)));
    return consumer;
  }

  @Test
  void committedOffsetThatAReplacedLeaderLacks_isKept() {
    Consumer<String, String> consumer = aheadOfItsLeader();
    assertThat(read(consumer, 3)).isEmpty();

    brokers.leader = 1;
    brokers.produce(5);

    assertThat(read(consumer, 5)).containsExactly(12L, 13L, 14L);
  }

  @Test
  void committedOffsetOfAnEpochThatNeverComes_isReset() {
    assertThat(read(aheadOfItsLeader(), 10)).hasSize(10).startsWith(0L);
  }

  @Test
  void offsetOfADeletedTopic_isNotCommittedForItsSuccessor() {
    Member member = harness.alone();
    brokers.topicId = NEW_ID;
    read(member.consumer(), 5);
    brokers.seen.clear();
    harness.spoil(
        100,
        OffsetCommitRequest.class,
        commit ->
            CompletableFuture.completedFuture(
                FakeBrokers.answerTo(commit, ErrorCode.UNKNOWN_TOPIC_ID)));

    CompletableFuture<Void> commit = GroupHarness.commit(member, 7);
    harness.loop.advanceNanos(GroupHarness.SECOND);

    assertThat(commit).isCompletedExceptionally();
    assertThat(brokers.seen)
        .filteredOn(OffsetCommitRequest.class::isInstance)
        .extracting(request -> ((OffsetCommitRequest) request).topics().get(0).topicId())
        .containsOnly(FakeBrokers.TOPIC_ID);
  }

  @Test
  void redirectToAnUnknownReplica_refreshesTheMetadata() {
    brokers.brokers = 2;
    Consumer<String, String> consumer = reader("localhost:9090");

    brokers.brokers = 3;
    brokers.fault =
        (port, request) ->
            request instanceof FetchRequest && port == FakeBrokers.FIRST_PORT
                ? CompletableFuture.completedFuture(redirectTo(2))
                : null;
    read(consumer, 1);
    brokers.produce(5);

    assertThat(read(consumer, 5)).hasSize(5);
  }

  private static FetchResponse redirectTo(int replica) {
    FetchResponse.PartitionData partition =
        FetchResponse.PartitionData.builder().preferredReadReplica(replica).records(null).build();
    return FetchResponse.builder()
        .responses(
            List.of(
                FetchResponse.FetchableTopicResponse.builder()
                    .topicId(FakeBrokers.TOPIC_ID)
                    .partitions(List.of(partition))
                    .build()))
        .build();
  }

  @Test
  void whenAllKnownBrokersAreGone_theBootstrapAddressIsAsked() {
    brokers.brokers = 20;
    Consumer<String, String> consumer = reader("localhost:8000");
    List<Integer> asked = new ArrayList<>();
    brokers.fault =
        (port, request) -> {
          if (request instanceof MetadataRequest) {
            asked.add(port);
          }
          return null;
        };

    for (int broker = 0; broker < brokers.brokers; broker++) {
      harness.links.down(FakeBrokers.FIRST_PORT + broker);
    }
    read(consumer, 10);

    assertThat(asked).contains(8000);
  }
}

package io.millrace.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicPartition;
import io.millrace.client.consumer.GroupHarness.Member;
import io.millrace.client.simulated.FakeBrokers;
import io.millrace.client.simulated.FakeGroup;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.OffsetCommitRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a group member commits offsets, in simulated time. */
@Timeout(60)
class GroupCommitTest {

  private final GroupHarness harness = new GroupHarness(4, 7);
  private final FakeBrokers brokers = harness.brokers;
  private final FakeGroup group = brokers.group;

  private void refuseCommits(int times, ErrorCode error) {
    harness.spoil(
        times,
        OffsetCommitRequest.class,
        commit -> CompletableFuture.completedFuture(FakeBrokers.answerTo(commit, error)));
  }

  @Test
  void retriedCommit_neverOverwritesANewerOne() {
    // given: the first commit is refused three times
    Member member = harness.alone();
    refuseCommits(3, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);

    // when
    CompletableFuture<Void> older = GroupHarness.commit(member, 3);
    CompletableFuture<Void> newer = GroupHarness.commit(member, 5);
    harness.loop.advanceNanos(5 * GroupHarness.SECOND);

    // then
    assertThat(older).isCompleted();
    assertThat(newer).isCompleted();
    assertThat(group.offsets).hasEntrySatisfying(0, last -> assertThat(last.offset()).isEqualTo(5));
  }

  @Test
  void retryOfAPartlyFailedCommit_doesNotOverwriteANewerOffset() {
    // given: the two commits are combined, because a third one is in flight
    Member member = harness.alone();
    GroupHarness.commit(member, 1);
    OffsetAndMetadata three = new OffsetAndMetadata(3);
    member
        .consumer()
        .commitAsync(
            Map.of(GroupHarness.partition(0), three, new TopicPartition("unknown", 0), three));
    CompletableFuture<Void> newer = GroupHarness.commit(member, 5);

    // when
    harness.loop.advanceNanos(5 * GroupHarness.SECOND);

    // then
    assertThat(newer).isCompleted();
    assertThat(group.offsets).hasEntrySatisfying(0, last -> assertThat(last.offset()).isEqualTo(5));
  }

  @Test
  void revokedPartition_isReleasedAfterItsPendingCommit() {
    // given
    Member one = ownerWithPendingCommit(5);

    // when
    Member two = harness.subscribed(builder -> builder.autoCommit(false));
    harness.pollUntil(() -> two.consumer().assignment().size() == 2, 20, one, two);

    // then
    assertThat(group.offsets.values()).hasSize(4).allMatch(each -> each.offset() == 7);
  }

  @Test
  void commitThatOutlastsTheRebalance_isNotSentAgain() {
    // given
    Member one = ownerWithPendingCommit(Integer.MAX_VALUE);
    Member two = harness.subscribed(builder -> builder.autoCommit(false));
    harness.pollUntil(() -> two.consumer().assignment().size() == 2, 20, one, two);

    // when
    refuseCommits(0, ErrorCode.NONE);
    harness.loop.advanceNanos(3 * GroupHarness.SECOND);

    // then
    assertThat(group.offsets).isEmpty();
  }

  @Test
  void close_waitsForTheCommitOfItsListener() {
    ownerWithPendingCommit(2).consumer().close();

    assertThat(group.offsets).hasSize(4);
  }

  /** A member with all partitions that starts a commit when some are revoked. */
  private Member ownerWithPendingCommit(int refusals) {
    Member member =
        harness.member(builder -> builder.autoCommit(false).maxPollInterval(Duration.ofSeconds(8)));
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int partition = 0; partition < 4; partition++) {
      offsets.put(GroupHarness.partition(partition), new OffsetAndMetadata(7));
    }
    member
        .consumer()
        .subscribe(
            List.of(GroupHarness.partition(0).topic()),
            GroupHarness.onRevoked(() -> member.consumer().commitAsync(offsets)));
    harness.pollUntil(() -> member.consumer().assignment().size() == 4, 20, member);
    refuseCommits(refusals, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    return member;
  }

  @Test
  void commit_sendsEpochMetadataAndTopicId() {
    // given
    Member member = harness.alone();

    // when
    GroupHarness.commit(member, 4);
    harness.loop.advanceNanos(GroupHarness.SECOND);

    // then
    assertThat(group.offsets.get(0)).isEqualTo(new FakeGroup.Committed(4, 3, "note 4"));
    assertThat(
            member
                .consumer()
                .committed(List.of(GroupHarness.partition(0)))
                .thenApply(found -> found.get(GroupHarness.partition(0))))
        .satisfies(
            found -> {
              harness.loop.advanceNanos(GroupHarness.SECOND);
              assertThat(found.join()).isEqualTo(new OffsetAndMetadata(4, 3, "note 4"));
            });
  }

  @Test
  void staleEpoch_isRetriedWithTheNewEpoch() {
    // given
    Member member = harness.alone();
    refuseCommits(1, ErrorCode.STALE_MEMBER_EPOCH);

    // when
    CompletableFuture<Void> commit = GroupHarness.commit(member, 6);
    harness.loop.advanceNanos(2 * GroupHarness.SECOND);

    // then
    assertThat(commit).isCompleted();
    assertThat(group.offsets).hasEntrySatisfying(0, last -> assertThat(last.offset()).isEqualTo(6));
  }

  @Test
  void autoCommit_commitsOnlyChangedOffsetsAtIntervals() {
    // given
    Member member = harness.alone();
    long end = harness.loop.monotonicNanos() + 10 * GroupHarness.SECOND;

    // when
    harness.pollUntil(() -> harness.loop.monotonicNanos() > end, 20, member);

    // then
    assertThat(group.offsets.values()).hasSize(4).allMatch(each -> each.offset() == 10);
    assertThat(harness.journal.stream().filter(each -> each.equals("commit 0=10"))).hasSize(1);
  }

  @Test
  void manualAssignment_startsAtCommittedOffsets_andCommitsWithoutJoining() {
    // given
    Member first = harness.alone();
    first.consumer().close();
    brokers.produce(4);

    // when
    Member byHand = harness.member(builder -> builder);
    byHand.consumer().assign(List.of(GroupHarness.partition(2)));
    List<ConsumerRecord<String, String>> read = new ArrayList<>();
    byHand.consumer().poll(Duration.ofSeconds(5)).forEach(read::add);
    byHand.consumer().close();

    // then
    assertThat(read).extracting(ConsumerRecord::offset).containsExactly(10L);
    assertThat(group.offsets)
        .hasEntrySatisfying(2, last -> assertThat(last.offset()).isEqualTo(11));
  }

  @Test
  void commitWithoutAKnownTopicId_usesTheTopicName() {
    // given
    Member member = harness.member(builder -> builder);

    // when
    CompletableFuture<Void> commit = GroupHarness.commit(member, 2);
    harness.loop.advanceNanos(GroupHarness.SECOND);

    // then
    assertThat(commit).isCompleted();
    assertThat(group.offsets).hasEntrySatisfying(0, last -> assertThat(last.offset()).isEqualTo(2));
  }
}

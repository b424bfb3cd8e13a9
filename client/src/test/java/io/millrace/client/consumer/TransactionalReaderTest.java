package io.millrace.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.ConsumerRecords;
import io.millrace.client.MillraceException;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicPartition;
import io.millrace.client.consumer.GroupHarness.Member;
import io.millrace.protocol.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer whose offsets are committed by transactions, in simulated time. */
@Timeout(60)
class TransactionalReaderTest {

  private final GroupHarness harness = new GroupHarness(2, 11);

  private Member member() {
    return harness.subscribed(builder -> builder.autoCommit(false).maxPollRecords(4));
  }

  private static List<String> poll(Member member) {
    ConsumerRecords<String, String> records = member.consumer().poll(Duration.ofSeconds(5));
    return records.stream().map(ConsumerRecord::value).toList();
  }

  private static TransactionalReader reader(Member member) {
    return (TransactionalReader) member.consumer();
  }

  @Test
  void afterAnAbort_pollsReturnTheSameRecords() {
    // given
    harness.brokers.produce(20);
    Member member = member();
    List<String> committed = new ArrayList<>(poll(member));
    reader(member).joinTransaction();
    reader(member).transactionEnded(true);
    List<String> aborted = poll(member);

    // when
    reader(member).joinTransaction();
    reader(member).transactionEnded(false);

    // then: all records are returned again, except the committed ones
    while (committed.size() < 20) {
      committed.addAll(poll(member));
    }
    assertThat(committed).hasSize(20).doesNotHaveDuplicates().containsAll(aborted);
  }

  @Test
  void transaction_getsTheOffsetsThatAreNotCommitted() {
    // given
    harness.brokers.produce(8);
    Member member = member();
    int read = 0;
    while (read < 8) {
      read += poll(member).size();
    }

    // when
    TransactionalReader.Offsets first = reader(member).joinTransaction();
    reader(member).transactionEnded(true);
    TransactionalReader.Offsets second = reader(member).joinTransaction();

    // then
    assertThat(first.offsets().values()).extracting(OffsetAndMetadata::offset).containsOnly(4L);
    assertThat(first.offsets()).hasSize(2);
    assertThat(first.member().get()).isEqualTo(member.consumer().memberIdentity());
    assertThat(second.offsets()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void abortAfterASeek_returnsTheUncommittedRecordsAgain(boolean toEnd) {
    // given
    harness.brokers.produce(20);
    Member member = harness.member(builder -> builder.autoCommit(false).maxPollRecords(4));
    TopicPartition partition = GroupHarness.partition(0);
    member.consumer().assign(List.of(partition));
    List<String> first = poll(member);

    // when
    if (toEnd) {
      member.consumer().seekToEnd(List.of(partition));
    } else {
      member.consumer().seek(partition, 2);
    }
    reader(member).joinTransaction();
    reader(member).transactionEnded(false);

    // then
    assertThat(poll(member)).startsWith(first.get(0));
  }

  @Test
  void returnedRecords_areCommittedWhileASeekIsPending() {
    harness.brokers.produce(20);
    Member member = harness.member(builder -> builder.autoCommit(false).maxPollRecords(4));
    member.consumer().assign(List.of(GroupHarness.partition(0)));
    int returned = poll(member).size();

    member.consumer().seekToEnd(List.of(GroupHarness.partition(0)));

    assertThat(reader(member).joinTransaction().offsets().values())
        .extracting(OffsetAndMetadata::offset)
        .containsExactly((long) returned);
  }

  @Test
  void abortAfterASeekAtTheStart_returnsToThatOffset() {
    harness.brokers.produce(20);
    Member member = harness.member(builder -> builder.autoCommit(false).maxPollRecords(4));
    TopicPartition partition = GroupHarness.partition(0);
    member.consumer().assign(List.of(partition));
    member.consumer().seek(partition, 1);
    member.consumer().seek(partition, 5);
    poll(member);

    reader(member).joinTransaction();
    reader(member).transactionEnded(false);

    assertThat(member.consumer().position(partition)).isEqualTo(5);
  }

  @Test
  void pollDuringATransaction_isRefused() {
    Member member = member();
    reader(member).joinTransaction();
    assertThatThrownBy(() -> member.consumer().poll(Duration.ZERO))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("must end before the next poll");
  }

  /** Another member will read these records, so their results must not be committed. */
  @Test
  void partitionRevokedAfterItsRecordsWereReturned_failsTheTransaction() {
    // given
    harness.brokers.produce(20);
    Member first = member();
    while (first.consumer().assignment().size() < 2) {
      poll(first);
    }
    poll(first);

    // when
    Member second = member();
    harness.pollUntil(() -> second.consumer().assignment().size() == 1, 30, second, first);

    // then
    assertThatThrownBy(() -> reader(first).joinTransaction())
        .isInstanceOfSatisfying(
            MillraceException.class,
            failure -> assertThat(failure.error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS));
    assertThat(reader(first).joinTransaction().offsets()).isEmpty();
  }

  @Test
  void removedMember_failsWithUnknownMemberId() {
    // given
    harness.brokers.produce(4);
    Member member = member();
    poll(member);
    TransactionalReader.Offsets read = reader(member).joinTransaction();

    // when
    harness.brokers.group.expel(member.consumer().memberIdentity().memberId());
    harness.loop.advanceNanos(20 * GroupHarness.SECOND);

    // then
    assertThatThrownBy(() -> read.member().get())
        .isInstanceOfSatisfying(
            MillraceException.class,
            failure -> assertThat(failure.error()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID));
  }

  @Test
  void consumerWithAutoCommit_isRejected() {
    Member member = harness.subscribed(builder -> builder);
    assertThatThrownBy(() -> reader(member).joinTransaction())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("autoCommit(false)");
  }
}

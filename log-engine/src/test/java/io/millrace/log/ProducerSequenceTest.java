package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.simulated.Batches;
import io.millrace.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

final class ProducerSequenceTest {

  private static final long PRODUCER = 77;

  private static AppendResult send(LogFixture fixture, int epoch, int sequence, String... values) {
    return fixture.append(Batches.ofProducer(PRODUCER, epoch, sequence, 1, values));
  }

  @Test
  void repeatedBatch_isAnsweredWithItsOffsets() {
    LogFixture fixture = new LogFixture();
    send(fixture, 0, 0, "a", "b");
    send(fixture, 0, 2, "c");

    assertThat(send(fixture, 0, 0, "a", "b")).isEqualTo(new AppendResult.Duplicate(0, 1, -1, 0));
    assertThat(fixture.values()).containsExactly("a", "b", "c");
  }

  @Test
  void sixthBatchBack_isADuplicateIfTheLogHasAllSequencesOfTheEpoch() {
    LogFixture fixture = new LogFixture();
    for (int i = 0; i < 6; i++) {
      send(fixture, 0, i, "v" + i);
    }

    assertThat(send(fixture, 0, 1, "v1")).isInstanceOf(AppendResult.Duplicate.class);
    assertThat(send(fixture, 0, 0, "v0")).isEqualTo(new AppendResult.Duplicate(0, 0, -1, 0));
    fixture.stopAndReopen(); // and forgets the records in memory
    assertThat(send(fixture, 0, 0, "v0").error()).isEqualTo(ErrorCode.DUPLICATE_SEQUENCE_NUMBER);
    assertThat(fixture.values()).hasSize(6);
  }

  @Test
  void sixthBatchBack_isOutOfOrderIfTheLogMayNeverHaveHadIt() {
    LogFixture fixture = new LogFixture();
    fixture.clock.advanceMillis(10_000);
    for (int i = 100; i < 106; i++) {
      send(fixture, 0, i, "v" + i);
    }

    assertThat(send(fixture, 0, 99, "v99").error())
        .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(send(fixture, 0, 100, "v100").error())
        .isNotEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(fixture.values()).hasSize(6);
  }

  @Test
  void gapInTheSequence_isOutOfOrder() {
    LogFixture fixture = new LogFixture();
    send(fixture, 0, 0, "a");

    assertThat(send(fixture, 0, 2, "c").error()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  @Test
  void unknownProducer_startsWithAnySequence() {
    LogFixture fixture = new LogFixture();
    fixture.clock.advanceMillis(10_000);

    assertThat(send(fixture, 3, 41, "a").error()).isEqualTo(ErrorCode.NONE);
    assertThat(send(fixture, 3, 41, "a")).isInstanceOf(AppendResult.Duplicate.class);
    assertThat(send(fixture, 3, 42, "b").error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void pipelinedBatch_doesNotOvertakeARefusedOne() {
    LogFixture fixture = new LogFixture();
    fixture.clock.advanceMillis(10_000);

    fixture.log.appendRefused(); // sequence 0

    assertThat(send(fixture, 0, 1, "second").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(send(fixture, 0, 0, "first").error()).isEqualTo(ErrorCode.NONE);
    assertThat(send(fixture, 0, 1, "second").error()).isEqualTo(ErrorCode.NONE);
    assertThat(fixture.values()).containsExactly("first", "second");
  }

  @Test
  void pipelinedBatch_waitsForTheRefusedOne_howeverLateThatWasRefused() {
    // given: a producer that the log has forgotten, and batches refused unseen almost 10 s ago
    LogFixture fixture = new LogFixture();
    fixture.clock.advanceMillis(9_999);
    assertThat(send(fixture, 0, 100, "first").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    // when
    fixture.clock.advanceMillis(2);

    // then
    assertThat(send(fixture, 0, 101, "second").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(send(fixture, 0, 100, "first").error()).isEqualTo(ErrorCode.NONE);
    assertThat(send(fixture, 0, 101, "second").error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void forgottenProducer_beginsWithItsSecondAttemptAfterAChangeOfLeaders() {
    LogFixture fixture = new LogFixture();
    fixture.clock.advanceMillis(10_000);
    fixture.log.startEpoch(LogFixture.EPOCH);

    assertThat(send(fixture, 0, 100, "first").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(send(fixture, 0, 101, "second").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    fixture.log.appendRefused(); // perhaps 100 again
    assertThat(send(fixture, 0, 101, "second").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    assertThat(send(fixture, 0, 100, "first").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(send(fixture, 0, 100, "first").error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void batchAfterARejectedOne_isAcceptedOnItsSecondAttempt() {
    LogFixture fixture = new LogFixture();
    fixture.clock.advanceMillis(10_000);

    fixture.log.appendRejected(PRODUCER, (short) 0, 0);

    assertThat(send(fixture, 0, 1, "second").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(send(fixture, 0, 2, "third").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(send(fixture, 0, 1, "second").error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void partOfARejectedBatch_isNotOvertaken_ifItIsRefusedToo() {
    LogFixture fixture = new LogFixture();
    fixture.clock.advanceMillis(10_000);
    fixture.log.appendRejected(PRODUCER, (short) 0, 0);
    assertThat(send(fixture, 0, 2, "later").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    fixture.log.appendRefused(PRODUCER, (short) 0, 0);

    assertThat(send(fixture, 0, 2, "later").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void refusedBatchOfOneProducer_doesNotDelayOthers() {
    LogFixture fixture = new LogFixture();
    fixture.clock.advanceMillis(10_000);

    fixture.log.appendRefused(PRODUCER + 1, (short) 0, 7);

    assertThat(send(fixture, 0, 100, "first").error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void retentionAndRestart_keepTheProducer() {
    LogFixture fixture = new LogFixture("segment.bytes", "200", "retention.ms", "1000");
    for (int i = 0; i < 4; i++) {
      send(fixture, 0, i, "value-" + i);
    }
    fixture.log.setHighWatermark(4);
    fixture.clock.advanceMillis(400_000);
    fixture.run();
    fixture.run();
    assertThat(fixture.log.logStartOffset()).isEqualTo(4);

    assertThat(send(fixture, 0, 3, "value-3")).isEqualTo(new AppendResult.Duplicate(3, 3, -1, 4));
    fixture.killAndReopen();
    fixture.clock.advanceMillis(10_000);
    assertThat(send(fixture, 0, 3, "value-3")).isEqualTo(new AppendResult.Duplicate(3, 3, -1, 4));
    fixture.crashAndReopen();
    fixture.clock.advanceMillis(10_000);
    assertThat(send(fixture, 0, 2, "value-2")).isEqualTo(new AppendResult.Duplicate(2, 2, -1, 4));
  }

  @Test
  void newEpoch_beginsAtZeroAndFencesTheOld() {
    LogFixture fixture = new LogFixture();
    send(fixture, 1, 0, "a");

    assertThat(send(fixture, 2, 5, "b").error()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(send(fixture, 2, 0, "b").error()).isEqualTo(ErrorCode.NONE);
    assertThat(send(fixture, 1, 1, "c").error()).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
  }

  @Test
  void sequenceWrapsToZero() {
    LogFixture fixture = new LogFixture();
    send(fixture, 0, Integer.MAX_VALUE - 1, "a", "b");

    assertThat(send(fixture, 0, 0, "c").error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void stateSurvivesCleanStopKillAndLossOfPower() {
    LogFixture fixture = new LogFixture("segment.bytes", "200");
    for (int i = 0; i < 8; i++) {
      send(fixture, 0, i, "value-" + i);
    }

    fixture.stopAndReopen();
    assertThat(send(fixture, 0, 7, "value-7")).isEqualTo(new AppendResult.Duplicate(7, 7, -1, 0));
    fixture.killAndReopen();
    assertThat(send(fixture, 0, 6, "value-6")).isEqualTo(new AppendResult.Duplicate(6, 6, -1, 0));
    fixture.crashAndReopen();
    assertThat(send(fixture, 0, 5, "value-5")).isEqualTo(new AppendResult.Duplicate(5, 5, -1, 0));
    assertThat(send(fixture, 0, 9, "value-9").error())
        .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(send(fixture, 0, 8, "value-8")).isEqualTo(new AppendResult.Appended(8, 8, -1, 0));
  }

  @Test
  void truncation_forgetsWhatItCutAndKeepsTheRest() {
    LogFixture fixture = new LogFixture("segment.bytes", "200");
    for (int i = 0; i < 8; i++) {
      send(fixture, 0, i, "value-" + i);
    }

    fixture.log.truncateTo(5);

    assertThat(send(fixture, 0, 4, "value-4")).isEqualTo(new AppendResult.Duplicate(4, 4, -1, 0));
    assertThat(send(fixture, 0, 5, "other-5")).isEqualTo(new AppendResult.Appended(5, 5, -1, 0));
  }

  @Test
  void truncationOfAllRememberedBatches_restoresTheEarlierOnes() {
    LogFixture fixture = new LogFixture();
    for (int i = 0; i < 8; i++) {
      send(fixture, 0, i, "value-" + i);
    }

    fixture.log.truncateTo(2);

    assertThat(send(fixture, 0, 1, "value-1")).isEqualTo(new AppendResult.Duplicate(1, 1, -1, 0));
    assertThat(send(fixture, 0, 2, "other-2")).isEqualTo(new AppendResult.Appended(2, 2, -1, 0));
  }

  @Test
  void producerThatPausedBeyondItsExpiration_canContinue() {
    LogFixture fixture = new LogFixture();
    fixture.configure(new ProducerExpiration(50_000, 1000), CleanerConfig.DEFAULT, 0);
    fixture.reopen();
    send(fixture, 0, 0, "a");
    send(fixture, 0, 1, "b");

    fixture.clock.advanceMillis(49_000);
    fixture.run();
    assertThat(send(fixture, 0, 0, "a")).isInstanceOf(AppendResult.Duplicate.class);
    fixture.clock.advanceMillis(2000);
    fixture.run();

    assertThat(send(fixture, 0, 2, "c").error()).isEqualTo(ErrorCode.NONE);
    assertThat(send(fixture, 0, 4, "e").error()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(fixture.values()).containsExactly("a", "b", "c");
  }
}

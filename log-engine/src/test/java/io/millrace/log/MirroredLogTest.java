package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.record.ControlRecords;
import io.millrace.protocol.record.MemoryRecords;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log with the batches of another cluster. */
class MirroredLogTest {

  private static MemoryRecords batch(long offset) {
    return batch(offset, 0);
  }

  private static MemoryRecords batch(long offset, int sequence) {
    return new RecordBatchBuilder(1 << 10)
        .baseOffset(offset)
        .partitionLeaderEpoch(99)
        .producerState(7, (short) 0, sequence)
        .append(1_000_000, CompactedLog.bytes("key" + offset), CompactedLog.bytes("value"))
        .build();
  }

  private static void mirror(LogFixture fixture, MemoryRecords batches) {
    assertThat(fixture.log.appendMirrored(batches, fixture.log.logEndOffset(), LogFixture.EPOCH))
        .isInstanceOf(AppendResult.Appended.class);
    fixture.run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "compact"})
  void gapsOfAnySize_surviveACrashAndACleaning(String policy) {
    LogFixture fixture = CompactedLog.open("cleanup.policy", policy);
    List<Long> offsets = List.of(0L, (long) Integer.MAX_VALUE, 9_000_000_000L, 9_000_000_005L);

    offsets.forEach(offset -> mirror(fixture, batch(offset)));
    fixture.crashAndReopen();
    fixture.log.setHighWatermark(fixture.log.logEndOffset());
    CompactedLog.clean(fixture);

    assertThat(CompactedLog.offsets(fixture)).isEqualTo(offsets);
    assertThat(fixture.log.damage()).isNull();
    assertThat(fixture.log.latestEpoch()).isEqualTo(LogFixture.EPOCH);
  }

  @Test
  void appendAfterAFailedOne_isRejectedInsteadOfLeavingAGap() {
    LogFixture fixture = new LogFixture();

    assertThat(fixture.log.appendMirrored(batch(5), 5, LogFixture.EPOCH))
        .isInstanceOf(AppendResult.Rejected.class);
  }

  @Test
  void producerWithACopiedId_isNoDuplicateAfterTheReset_alsoAfterACrash() {
    LogFixture fixture = new LogFixture();
    mirror(fixture, batch(0));
    assertThat(fixture.append(batch(0))).isInstanceOf(AppendResult.Duplicate.class);

    fixture.append(ControlRecords.producerReset(0, 1));
    assertThat(fixture.log.producers()).isEmpty();
    fixture.crashAndReopen();

    assertThat(fixture.append(batch(0))).isInstanceOf(AppendResult.Appended.class);
  }

  @Test
  void producerWithAForgottenId_isNoDuplicate_alsoAfterACrash() {
    LogFixture fixture = new LogFixture();
    mirror(fixture, batch(0));

    fixture.log.forgetProducersBefore(1);
    fixture.run();
    fixture.crashAndReopen();

    assertThat(fixture.log.logEndOffset()).isOne();
    assertThat(fixture.append(batch(0))).isInstanceOf(AppendResult.Appended.class);
    fixture.log.forgetProducersBefore(1); // as each later leader does
    assertThat(fixture.append(batch(0))).isInstanceOf(AppendResult.Duplicate.class);
  }

  @Test
  void replicaThatHasNotForgottenAnId_dropsItsOldBatches_whenTheSequencesStartOver() {
    LogFixture fixture = new LogFixture();
    mirror(fixture, batch(0, 0));
    mirror(fixture, batch(1, 1));

    mirror(fixture, batch(2, 0));

    assertThat(fixture.append(batch(0, 1))).isInstanceOf(AppendResult.Appended.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void truncatedBatchOfAForgottenProducer_leavesItForgotten(boolean hasLearnedTheHorizon) {
    LogFixture fixture = new LogFixture();
    mirror(fixture, batch(0, 39));
    fixture.append("without a producer");
    mirror(fixture, batch(2, 63));
    fixture.log.followProducerHorizon(hasLearnedTheHorizon ? 1 : 0);

    fixture.log.truncateTo(2);
    fixture.log.forgetProducersBefore(1);

    assertThat(fixture.log.producers()).as("producers that would refuse sequence 63").isEmpty();
  }

  @Test
  void truncatedReset_bringsTheProducersBack() {
    LogFixture fixture = new LogFixture();
    mirror(fixture, batch(0));
    mirror(fixture, ControlRecords.producerReset(1, 1));
    assertThat(fixture.log.producers()).isEmpty();

    fixture.log.truncateTo(1);

    assertThat(fixture.log.producers()).hasSize(1);
  }

  @Test
  void compaction_keepsTheReset() {
    LogFixture fixture = CompactedLog.open();
    fixture.append(ControlRecords.producerReset(0, 1));

    for (int round = 0; round < 3; round++) {
      CompactedLog.seal(fixture);
      CompactedLog.clean(fixture);
      fixture.clock.advanceMillis(10_000);
    }

    assertThat(CompactedLog.offsets(fixture)).contains(0L).doesNotContain(1L);
  }
}

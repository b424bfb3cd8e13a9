package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log whose start has passed all its records must not look older than an outdated replica. */
final class EmptyLogEpochTest {
  private static final long END = 3;

  private final LogFixture fixture = new LogFixture();

  @BeforeEach
  void removeAllRecords() {
    fixture.append("a", "b", "c");
    fixture.commitAndCheckpoint();
    fixture.log.advanceLogStart(END);
    fixture.commitAndCheckpoint();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void epochOfTheLastRecord_outlastsRestartsAndIdleLeaderships(boolean crashes) {
    for (int run = 1; run <= 3; run++) {
      fixture.log.startEpoch(LogFixture.EPOCH + run);
      fixture.commitAndCheckpoint();
      if (crashes) {
        fixture.crashAndReopen();
      } else {
        fixture.stopAndReopen();
      }

      assertThat(fixture.log.logStartOffset()).isEqualTo(END);
      assertThat(fixture.log.epochBefore(END)).isEqualTo(LogFixture.EPOCH);
    }
  }

  @Test
  void logThatIsSetAside_reportsThatEpoch() {
    TopicPartitionId id = fixture.log.id();
    fixture.stopAndReopen();

    fixture.manager.setAsideAsUnknown(id);
    fixture.run();

    assertThat(fixture.manager.keptEnds()).containsEntry(id, new EpochEnd(LogFixture.EPOCH, END));
  }

  @Test
  void logThatHasSkippedToItsStart_knowsNoEpoch() {
    fixture.log.truncateFullyAndStartAt(END + 10);
    fixture.run();
    fixture.killAndReopen();

    assertThat(fixture.log.logEndOffset()).isEqualTo(END + 10);
    assertThat(fixture.log.epochBefore(END + 10)).isEqualTo(-1);
  }
}

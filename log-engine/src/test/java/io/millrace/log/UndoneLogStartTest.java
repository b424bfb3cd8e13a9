package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.simulated.Batches;
import io.millrace.log.storage.AtomicFile;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file of the epochs has followed a new log start, and a crash has undone that start. */
final class UndoneLogStartTest {
  private static final int FIRST = LogFixture.EPOCH;
  private static final int SECOND = FIRST + 1;

  private final LogFixture fixture = new LogFixture();

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void recordsThatReturn_haveTheirEpochs(long undoneStart) throws IOException {
    fixture.append("a", "b");
    for (String value : new String[] {"c", "d", "e"}) {
      fixture.log.appendAsLeader(Batches.of(fixture.clock.wallMillis(), value), SECOND);
    }
    fixture.commitAndCheckpoint();
    AtomicFile.write(
        fixture.disk,
        LogFixture.ID.directoryName(),
        "leader-epoch-checkpoint",
        LeaderEpochs.EMPTY.with(SECOND, undoneStart).encode());

    fixture.crashAndReopen();

    assertThat(fixture.log.epochBefore(2)).isEqualTo(FIRST);
    assertThat(fixture.log.endOffsetForEpoch(FIRST)).isEqualTo(new EpochEnd(FIRST, 2));
    assertThat(fixture.log.endOffsetForEpoch(SECOND)).isEqualTo(new EpochEnd(SECOND, 5));
  }
}

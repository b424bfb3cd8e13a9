package io.millrace.metadata.controller;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.record.LogEnd;
import io.millrace.metadata.request.ReportLogs.Use;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The quorum went back in time, and elected an old replica while the others were down. */
class TwoHistoriesTest {
  @Test
  void longerLogThatLosesToANewerEpoch_isSetAside() {
    RecoveredCluster cluster =
        new RecoveredCluster()
            .topic("t", 1, 2, 3)
            .log(1, "t", Use.OPEN, 0, new LogEnd(1, 105), 0)
            .log(2, "t", Use.OPEN, 0, new LogEnd(0, 200), 0)
            .log(3, "t", Use.OPEN, 0, new LogEnd(0, 100), 0)
            .recover(true, Set.of(), 1, 2, 3);

    assertThat(cluster.start(2)).hasSize(1);
    assertThat(cluster.start(3)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"5, 150, 2", "6, 150, 2", "6, 200, 2", "6, 250, 1", "7, 150, 1", "7, 250, 1"})
  void logOfTheOtherHistory_isSetAside_onEitherSide(int epoch, long end, int loser) {
    RecoveredCluster cluster =
        new RecoveredCluster()
            .topic("t", 1, 2)
            .written(1, "t", 6, 200, 'a')
            .written(2, "t", epoch, end, 'b')
            .diverged(3)
            .recover(true, Set.of(), 1, 2, 3);

    assertThat(cluster.brokersThatSetLogsAside()).containsExactly(loser);
    assertThat(inSync(cluster)).containsExactly(3 - loser);
  }

  @Test
  void logsOfTheChosenHistory_stay_evenIfTheirBrokerIsLate() {
    RecoveredCluster cluster =
        new RecoveredCluster()
            .topic("t", 1, 2, 3)
            .written(1, "t", 6, 200, 'a')
            .written(2, "t", 6, 200, 'a')
            .written(3, "t", 6, 150, 'a')
            .diverged(1)
            .recover(true, Set.of(), 1, 2);

    assertThat(cluster.start(3)).isEmpty();
    assertThat(cluster.brokersThatSetLogsAside()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "3, 0"})
  void lateBroker_setsAShorterLogAside_once_ifADivergenceIsKnown(int witness, int setAside) {
    RecoveredCluster cluster =
        new RecoveredCluster()
            .topic("t", 1, 2)
            .written(1, "t", 6, 200, 'a')
            .written(2, "t", 6, 150, 'b')
            .diverged(witness)
            .recover(true, Set.of(), 1);

    assertThat(cluster.start(2)).hasSize(setAside);
    assertThat(cluster.start(2)).as("the log that it has copied since").isEmpty();
  }

  @Test
  void ofTwoAwaitedBrokers_onlyTheFirstStaysInSync() {
    RecoveredCluster cluster =
        new RecoveredCluster()
            .topic("t", 1, 2)
            .written(1, "t", 6, 200, 'a')
            .written(2, "t", 6, 150, 'b')
            .diverged(3)
            .recover(true, Set.of(), 3);

    assertThat(cluster.start(1)).isEmpty();
    assertThat(cluster.start(2)).hasSize(1);
    assertThat(inSync(cluster)).containsExactly(1);
  }

  @Test
  void awaitedBrokerThatIsBehind_setsItsLogAside() {
    RecoveredCluster cluster =
        new RecoveredCluster()
            .topic("t", 1, 2)
            .written(1, "t", 0, 200, 'a')
            .written(2, "t", 0, 150, 'b')
            .written(3, "t", 0, 180, 'a')
            .diverged(3)
            .recover(true, Set.of(), 3);

    assertThat(cluster.start(2)).hasSize(1);
    assertThat(cluster.start(1)).isEmpty();
    assertThat(inSync(cluster)).containsExactly(1);
  }

  @ParameterizedTest
  @CsvSource({"a, 0", "b, 1"})
  void diskFromBeforeTheRecovery_isComparedAgain_althoughItsBrokerIsInSync(
      char writer, int setAside) {
    RecoveredCluster cluster =
        new RecoveredCluster()
            .topic("t", 1, 2)
            .written(1, "t", 6, 200, 'a')
            .written(2, "t", 6, 200, 'a')
            .diverged(3)
            .recover(true, Set.of(), 1, 2, 3);
    assertThat(inSync(cluster)).contains(1);

    cluster.written(1, "t", 6, 150, writer).restored(1);

    assertThat(cluster.start(1)).hasSize(setAside);
  }

  @Test
  void diskFromBeforeTheRecovery_keepsTheLogOfAnOnlyReplica() {
    RecoveredCluster cluster =
        new RecoveredCluster()
            .topic("t", 2)
            .written(2, "t", 6, 200, 'a')
            .diverged(3)
            .recover(true, Set.of(), 1, 2, 3);

    cluster.written(2, "t", 6, 150, 'b').restored(2);

    assertThat(cluster.start(2)).isEmpty();
  }

  @Test
  void diskFromBeforeTheRecovery_keepsTheOnlyLogThatADeletedTopicHasLeft() {
    RecoveredCluster cluster =
        new RecoveredCluster()
            .topic("t", 1, 2)
            .deleted("t")
            .log(1, "t", Use.DELETED, 150)
            .log(2, "t", Use.DELETED, 200)
            .diverged(3)
            .recover(true, Set.of(), 1, 2, 3);
    assertThat(cluster.brokersThatSetLogsAside()).containsExactly(1);

    cluster.restored(1).restored(2);

    assertThat(cluster.start(1)).hasSize(1);
    assertThat(cluster.start(2)).isEmpty();
  }

  private static List<Integer> inSync(RecoveredCluster cluster) {
    return requireNonNull(cluster.image().topics().partition(cluster.id("t"), 0)).isr();
  }
}

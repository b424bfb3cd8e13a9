package io.millrace.metadata.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.Loss;
import io.millrace.metadata.image.PartitionImage;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BestCopyRuleTest {

  /**
   * A log is written as its end, its last epoch, the start of that epoch, and its high watermark.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "longer log,                     20 1 0 0,    10 1 0 10",
    "newer epoch,                    12 2 10 12,  20 1 0 20",
    "newer epoch after a crash,      12 2 10 0,   20 1 0 10",
    "newer epoch that was overruled, 20 1 0 20,   30 2 10 10",
    "log that retention has emptied, 20 -1 20 20, 10 1 0 10",
    "records instead of none,        10 1 0 0,    10 -1 10 10",
    "new disk,                       1 0 0 0,     0 -1 0 0"
  })
  void uncleanElection_choosesTheBetterLog(String what, String better, String worse) {
    for (int proposed : List.of(1, 2)) {
      assertThat(BestCopyRule.choose(withIsr(3), proposed, Map.of(1, log(worse), 2, log(better))))
          .as(what)
          .isEqualTo(2);
    }
  }

  @Test
  void equalOrUnknownLogs_keepTheProposedLeader() {
    LogExtent log = log("10 1 0 10");

    assertThat(BestCopyRule.choose(withIsr(3), 2, Map.of(1, log, 2, log))).isEqualTo(2);
    assertThat(BestCopyRule.choose(withIsr(2), 2, Map.of(1, log))).isEqualTo(2);
  }

  @Test
  void unknownLog_losesAnUncleanElectionToKnownRecords() {
    assertThat(BestCopyRule.choose(withIsr(3), 2, Map.of(1, log("10 1 0 10")))).isEqualTo(1);
  }

  @Test
  void recordsThatAnUncleanElectionGaveUp_doNotWinTheNextElection() {
    Map<Integer, LogExtent> logs = Map.of(1, log("501 4 500 500"), 2, log("1000 1 0 1000"));

    assertThat(BestCopyRule.choose(withIsr(1), 1, logs)).isEqualTo(1);
    assertThat(BestCopyRule.choose(withIsr(3).withLoss(Loss.since(2)), 2, logs)).isEqualTo(1);
  }

  @Test
  void replicaOutsideTheIsr_isTheBestCopyOnlyWithMoreCommittedRecords() {
    Map<Integer, LogExtent> uncommitted = Map.of(1, log("10 1 0 10"), 2, log("20 1 0 10"));
    Map<Integer, LogExtent> committed = Map.of(1, log("10 1 0 10"), 2, log("20 1 0 11"));

    assertThat(BestCopyRule.choose(withIsr(1), 1, uncommitted)).isEqualTo(1);
    assertThat(BestCopyRule.choose(withIsr(1, 2), 1, uncommitted)).isEqualTo(2);
    assertThat(BestCopyRule.choose(withIsr(1), 1, committed)).isEqualTo(2);
  }

  private static PartitionImage withIsr(Integer... isr) {
    return new PartitionImage(0, List.of(1, 2, 3), List.of(isr), PartitionImage.NO_LEADER, 5, 5);
  }

  private static LogExtent log(String text) {
    int[] numbers = Stream.of(text.split(" ", -1)).mapToInt(Integer::parseInt).toArray();
    return new LogExtent(numbers[0], numbers[1], numbers[2], numbers[3]);
  }
}

package io.millrace.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogComparatorTest {

  private static final int[][] ORDERS = {
    {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0},
  };

  @Test
  void winnersOfAnyThreeSmallLogs_doNotDependOnTheOrderOfTheReplicas() {
    List<LogExtent> all = smallLogs();
    List<List<LogExtent>> failures = new ArrayList<>();
    for (int a = 0; a < all.size(); a++) {
      for (int b = a; b < all.size(); b++) {
        for (int c = b; c < all.size(); c++) {
          List<LogExtent> logs = List.of(all.get(a), all.get(b), all.get(c));
          Set<Integer> winners = best(logs, 0, 1, 2);
          for (int[] order : ORDERS) {
            if (winners.isEmpty() || !best(logs, order).equals(winners)) {
              failures.add(logs);
            }
          }
        }
      }
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void deadEndThatOneLogReveals_losesToAllLogs() {
    List<LogExtent> logs = List.of(log(10, 1, 0, 10), log(11, 1, 0, 3), log(6, 2, 5, 5));

    assertThat(best(logs, 0, 1, 2)).containsExactly(1);
  }

  @Test
  void logThatAnElectionHasGivenUp_revealsNoDeadEnd() {
    LogExtent givenUp = log(58, 1, 0, 58);

    assertThat(best(List.of(givenUp, log(30, 2, 27, 30), log(33, 3, 30, 30)), 0, 1, 2))
        .containsExactly(2);
  }

  @Test
  void earlierEpochThatHasCommittedOtherRecords_overrulesAHighWatermark() {
    LogExtent givenUp = log(61, 9, 50, 61);
    LogExtent newest = log(24, 16, 23, 5);

    assertThat(LogComparator.isBetter(givenUp, newest)).isTrue();
    assertThat(LogComparator.isBetter(givenUp, newest.withEarlierEpochs(Map.of(9, 23L)))).isTrue();
    assertThat(
            LogComparator.isBetter(
                newest.withEarlierEpochs(Map.of(15, 23L, 14, 12L, -1, 0L)), givenUp))
        .isTrue();
  }

  @Test
  void emptiedLog_stillOverrulesAHighWatermark() {
    LogExtent emptied = log(12, 14, 11, 12).withEarlierEpochs(Map.of(-1, 12L));

    assertThat(best(List.of(log(61, 9, 50, 61), emptied, log(13, 16, 12, 12)), 0, 1, 2))
        .containsExactly(2);
  }

  @Test
  void equalLogs_allWin_exceptThoseThatMayBeDamaged() {
    var damaged = new LogExtent(10, 1, 0, 10, 0, Map.of(), false);

    assertThat(best(List.of(damaged, log(10, 1, 0, 10), log(10, 1, 0, 4)), 0, 1, 2))
        .containsExactly(1, 2);
    assertThat(LogComparator.isBetter(damaged, log(9, 1, 0, 9))).isTrue();
  }

  @Test
  void logWithoutRecords_countsWithTheNewestEpochOfTheShorterLogs() {
    LogExtent emptied = LogExtent.endingAt(-1, 10, true);

    assertThat(LogComparator.isBetter(emptied, LogExtent.endingAt(3, 9, true))).isTrue();
    assertThat(LogComparator.isBetter(LogExtent.endingAt(0, 10, true), emptied)).isTrue();
    assertThat(LogComparator.isBetter(emptied, emptied)).isFalse();
  }

  private static Set<Integer> best(List<LogExtent> logs, int... order) {
    Map<Integer, LogExtent> byReplica = new LinkedHashMap<>();
    for (int replica : order) {
      byReplica.put(replica, logs.get(replica));
    }
    return LogComparator.best(byReplica);
  }

  /** All logs with up to three offsets and three epochs. */
  private static List<LogExtent> smallLogs() {
    List<LogExtent> logs = new ArrayList<>();
    for (int end = 0; end <= 3; end++) {
      logs.add(log(end, -1, end, end));
      for (int epoch = 0; epoch <= 2; epoch++) {
        for (int epochStart = 0; epochStart < end && epochStart <= epoch; epochStart++) {
          for (int highWatermark = 0; highWatermark <= end; highWatermark++) {
            logs.add(log(end, epoch, epochStart, highWatermark));
          }
        }
      }
    }
    return logs;
  }

  private static LogExtent log(long end, int epoch, long epochStart, long highWatermark) {
    return new LogExtent(end, epoch, epochStart, highWatermark, 0, Map.of(), true);
  }
}

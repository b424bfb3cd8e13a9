package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.record.LogEnd;
import io.millrace.metadata.request.ReportLogs.Use;
import java.util.Set;
import org.junit.jupiter.api.Test;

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
}

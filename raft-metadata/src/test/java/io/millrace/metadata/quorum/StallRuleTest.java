package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.QuorumStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class StallRuleTest {
  private static final int NEVER = -1;

  @Test
  void leaderBehindItsFollowers_resignsSoon() {
    assertThat(ticksToResign(tick -> leader(7, 8, 8, 8), true))
        .isEqualTo(StallRule.OWN_FAULT_TICKS);
  }

  @Test
  void leaderWhoseEntriesReachNobody_resignsLater() {
    assertThat(ticksToResign(tick -> leader(7, 8, 7, 7), true))
        .isEqualTo(StallRule.UNKNOWN_FAULT_TICKS);
  }

  @Test
  void leaderWithABlockedController_resigns() {
    assertThat(ticksToResign(tick -> leader(7, 7, 7, 7), false)).isPositive();
  }

  @Test
  void idleOrBusyLeader_stays() {
    assertThat(ticksToResign(tick -> leader(7, 7, 7, 7), true)).isEqualTo(NEVER);
    assertThat(ticksToResign(tick -> leader(tick, tick + 1, tick + 1, tick + 1), true))
        .isEqualTo(NEVER);
  }

  @Test
  void leaderThatTheOthersCannotReplace_stays() {
    assertThat(ticksToResign(tick -> leader(7, 8), false)).isEqualTo(NEVER);
    assertThat(ticksToResign(tick -> leader(7, 8, 8), false)).isEqualTo(NEVER);
  }

  private static int ticksToResign(IntFunction<QuorumStatus> status, boolean controllerResponds) {
    StallRule rule = new StallRule();
    for (int tick = 0; tick < 100; tick++) {
      if (rule.reasonToResign(status.apply(tick), controllerResponds) != null) {
        return tick;
      }
    }
    return NEVER;
  }

  private static QuorumStatus leader(int applied, int... logEnds) {
    List<QuorumStatus.Voter> voters = new ArrayList<>();
    for (int id = 0; id < logEnds.length; id++) {
      voters.add(new QuorumStatus.Voter(id, "a", "host", 1, logEnds[id], 0, 0));
    }
    return new QuorumStatus(0, 0, true, 1, applied, applied, 0, voters);
  }
}

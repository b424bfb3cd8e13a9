package io.millrace.recovery;

import io.millrace.recovery.LostStartRule.Copy;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.ParameterizedTest;
import java.util.Set;
import io.millrace.recovery.LostStartRule.Step;
import static org.assertj.core.api.Assertions.assertThat;

class LostStartRuleTest {

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void leader_givesUpOnlyRecordsThatNoReplicaHas(boolean mayAdvance, boolean hasRoom) {
    for (Set<Copy> others : Subsets.of(Copy.values())) {
      Step step = LostStartRule.ofLeader(others, mayAdvance, hasRoom);

      assertThat(step == Step.ADVANCE_START).isEqualTo(mayAdvance && Set.of(Copy.NONE).containsAll(others));
      assertThat(step == Step.REBUILD).isEqualTo(hasRoom && others.contains(Copy.ELECTABLE));
    }
  }

  @ParameterizedTest
  @CsvSource({"true, true, REBUILD", "true, false, WAIT", "false, true, WAIT", "false, false, WAIT"})
  void follower_leavesOnlyForARebuildThatCanEnd(boolean leaderHasThem, boolean hasRoom, Step step) {
    assertThat(LostStartRule.ofFollower(leaderHasThem, hasRoom)).isEqualTo(step);
  }
}

package io.millrace.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestartScheduleTest {
  private final RestartSchedule schedule = new RestartSchedule();

  @Test
  void delay_doublesUpToAMinute() {
    assertThat(restarts(0, 210)).containsExactly(5, 16, 37, 78, 139, 200);
  }

  @Test
  void delay_isResetByALongRunButNotByAShortOne() {
    assertThat(restarts(0, 5)).containsExactly(5);
    assertThat(schedule.due(Set.of(), 50)).isEmpty();
    assertThat(restarts(100, 110)).containsExactly(110);
    assertThat(restarts(1000, 1010)).containsExactly(1005);
  }

  private IntStream restarts(int failedFrom, int to) {
    return IntStream.rangeClosed(failedFrom, to)
        .filter(second -> !schedule.due(Set.of("task"), second).isEmpty());
  }
}

package io.millrace.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SeriesTest {
  @Test
  void scenarios_getNewNodesAfterAnotherSize_andAfterManyPartitions() {
    List<String> names = List.of("latency-rf1", "commits", "create-topics", "stop-leader");
    List<Scenario> chosen =
        Scenario.ALL.stream().filter(scenario -> names.contains(scenario.name())).toList();

    assertThat(Series.byCluster(chosen))
        .containsExactly(chosen.subList(0, 1), chosen.subList(1, 3), chosen.subList(3, 4));
  }
}

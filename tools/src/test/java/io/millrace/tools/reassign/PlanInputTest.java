package io.millrace.tools.reassign;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.PartitionDescription;
import io.millrace.client.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PlanInputTest {

  @Test
  void moveThatEndsBeforeMovesAreListed_doesNotRaiseTheReplicationFactor() {
    assertThat(planned(on(1, 2, 5, 4), on(1, 2, 5))).containsExactly(1, 2, 5);
  }

  @Test
  void moveThatBeginsAfterMovesWereListed_doesNotRaiseTheReplicationFactor() {
    assertThat(planned(on(1, 2, 4), on(1, 2, 5, 4))).containsExactly(1, 2, 4);
  }

  private static List<Integer> planned(
      Map<TopicPartition, PartitionDescription> before,
      Map<TopicPartition, PartitionDescription> after) {
    PlanInput input = PlanInput.of(before, Map.of(), new ClusterView(List.of(), after, Map.of()));
    return input.view().replicas().get(0).brokers();
  }

  private static Map<TopicPartition, PartitionDescription> on(Integer... replicas) {
    return Map.of(
        new TopicPartition("orders", 0),
        new PartitionDescription(0, 1, 0, List.of(replicas), List.of(1), List.of()));
  }
}

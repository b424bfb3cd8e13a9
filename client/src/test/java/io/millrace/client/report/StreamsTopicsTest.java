package io.millrace.client.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.StreamsDescription;
import io.millrace.client.report.StreamsTopics.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StreamsTopicsTest {
  @Test
  void topicsOfAnApplicationWithALongerId_areNotInternal() {
    Map<String, Role> expected =
        Map.of(
            "shop-orders", Role.INPUT,
            "shop-prices-changelog", Role.INPUT,
            "shop-sums-changelog", Role.CHANGELOG,
            "shop-by-id-repartition", Role.REPARTITION,
            "shop-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic", Role.REPARTITION,
            "shop-v2-sums-changelog", Role.AMBIGUOUS);
    List<String> topics = new ArrayList<>(expected.keySet());
    topics.addAll(List.of("shop-output", "shop-changelog", "shopping-sums-changelog"));

    assertThat(
            StreamsTopics.ofNames(
                "shop",
                Set.of("shop-orders", "shop-prices-changelog"),
                topics,
                List.of("shop", "shop-v2", "shop-sums")))
        .isEqualTo(expected);
  }

  @Test
  void inputThatServesAsAChangelog_staysAnInput() {
    var table =
        new StreamsDescription.Subtopology(
            "0", List.of("users"), List.of(), List.of(), List.of("users"), List.of());

    assertThat(StreamsTopics.ofTopology(List.of(table))).isEqualTo(Map.of("users", Role.INPUT));
  }
}

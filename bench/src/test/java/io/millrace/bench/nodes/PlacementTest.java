package io.millrace.bench.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PlacementTest {
  private final Placement placement =
      new Placement(
          List.of(1, 1, 3, 4), List.of(List.of(1, 2), List.of(1, 2), List.of(3, 4), List.of(4, 3)));

  @Test
  void bestShare_isTheMean_ifAllBrokersCanHelp() {
    assertThat(placement.bestShare(List.of(0, 1, 2, 3))).isEqualTo(0.25);
  }

  @Test
  void bestShare_allowsForBrokersWithoutAReplica() {
    List<Integer> turns = List.of(0, 0, 0, 1, 1, 1, 2, 3);

    assertThat(placement.busiestShare(turns)).isEqualTo(0.75);
    assertThat(placement.bestShare(turns)).isEqualTo(0.375);
  }
}

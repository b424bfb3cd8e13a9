package io.millrace.server.coordinator.group.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seeds;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShareAssignorTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 7, 30})
  void whileMembersComeAndGo_assignmentIsCompleteEvenAndStable(int partitions) {
    SplittableRandom random = new SplittableRandom(Seeds.shifted(partitions));
    SortedMap<String, Set<Integer>> members = new TreeMap<>(Map.of("stays", Set.of()));
    for (int step = 0; step < 200; step++) {
      members.compute("m" + random.nextInt(24), (id, had) -> had == null ? Set.of() : null);

      Map<String, Set<Integer>> assigned = ShareAssignor.assign(partitions, members, step);

      int[] readers = new int[partitions];
      assigned.values().forEach(own -> own.forEach(partition -> readers[partition]++));
      assertThat(assigned).containsOnlyKeys(members.keySet());
      assertEven(IntStream.of(readers), Math.min(2, members.size()));
      assertEven(assigned.values().stream().mapToInt(Set::size), 1);
      members.putAll(assigned);
      assertThat(ShareAssignor.assign(partitions, members, step + 1)).isEqualTo(assigned);
    }
  }

  private static void assertEven(IntStream counts, int least) {
    var range = counts.summaryStatistics();
    assertThat(range.getMin()).isGreaterThanOrEqualTo(least);
    assertThat(range.getMax() - range.getMin()).isLessThanOrEqualTo(1);
  }
}

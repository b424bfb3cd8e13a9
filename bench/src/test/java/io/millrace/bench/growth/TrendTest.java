package io.millrace.bench.growth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrendTest {
  @Test
  void fillingCacheAndSinglePeak_areLevel() {
    assertThat(heap(10, 50, 90, 100, 101, 100, 100, 101, 140).isLevel()).isTrue();
  }

  @Test
  void slowLeak_isNotLevel() {
    assertThat(heap(100, 101, 102, 103, 104, 105, 106, 107, 108).isLevel()).isFalse();
  }

  @Test
  void onlyCumulativeCounts_becomeRates() {
    var earlier = new Sample(Map.of(Count.CPU, 10.0, Count.HEAP, 40.0));
    var later = new Sample(Map.of(Count.CPU, 13.0, Count.HEAP, 50.0));

    assertThat(later.withRatesSince(earlier, Duration.ofSeconds(30)).counts())
        .containsEntry(Count.CPU, 6.0)
        .containsEntry(Count.HEAP, 50.0);
  }

  private static Trend heap(int... megabytes) {
    return Trend.of(
        Count.HEAP,
        IntStream.of(megabytes)
            .mapToObj(size -> new Sample(Map.of(Count.HEAP, (double) size)))
            .toList());
  }
}

package io.millrace.bench.growth;

import java.util.Arrays;
import java.util.List;

/**
 * The typical values of a count in the second and the last third of a run. In the first third,
 * caches and logs fill.
 */
record Trend(Count count, double middle, double last) {
  static final int MIN_SAMPLES = 3;

  static Trend of(Count count, List<Sample> samples) {
    int end = samples.size();
    int third = end / 3;
    return new Trend(
        count,
        typical(count, samples.subList(end - 2 * third, end - third)),
        typical(count, samples.subList(end - third, end)));
  }

  /**
   * The median hides the peaks between two deletions. Work comes in bursts, so rates need the mean.
   */
  private static double typical(Count count, List<Sample> samples) {
    double[] sorted = samples.stream().mapToDouble(one -> one.get(count)).sorted().toArray();
    if (count.isCumulative()) {
      return Arrays.stream(sorted).average().orElseThrow();
    }
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  boolean isLevel() {
    return last <= count.allowedAfter(middle);
  }

  String describe() {
    return "%s%s went from %.1f to %.1f; level up to %.1f"
        .formatted(
            count.title,
            count.isCumulative() ? " per minute" : "",
            middle,
            last,
            count.allowedAfter(middle));
  }
}

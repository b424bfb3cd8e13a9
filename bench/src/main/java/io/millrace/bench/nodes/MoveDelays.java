package io.millrace.bench.nodes;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Sorts the delays of a producer into those before the first move and those during moves. */
final class MoveDelays {
  /**
   * A move counts for this long after its end, while clients find leaders and old logs are deleted.
   */
  private static final int AFTERMATH_SECONDS = 10;

  private final LargeCluster cluster;
  private final CheckedLoad load;
  private final Histogram before = new Histogram(3);
  private final Histogram during = new Histogram(3);
  private Placement placement;
  private boolean hasMoved;
  private int quietSeconds;

  MoveDelays(LargeCluster cluster, CheckedLoad load)
      throws InterruptedException, ExecutionException {
    this.cluster = cluster;
    this.load = load;
    this.placement = Placement.of(cluster);
    load.takeDelays();
  }

  void watch(int seconds) throws InterruptedException, ExecutionException {
    for (int i = 0; i < seconds; i++) {
      TimeUnit.SECONDS.sleep(1);
      Histogram delays = load.takeDelays();
      Placement now = Placement.of(cluster);
      boolean moves = now.isCopying() || !now.equals(placement);
      placement = now;
      hasMoved |= moves;
      quietSeconds = moves ? 0 : quietSeconds + 1;
      if (!hasMoved) {
        before.add(delays);
      } else if (quietSeconds < AFTERMATH_SECONDS) {
        during.add(delays);
      }
    }
  }

  /** The p99 during moves, divided by the p99 before; NaN if either has no records. */
  double ratio() {
    return p99Millis(during) / p99Millis(before);
  }

  String summary() {
    return "%.1f ms for %d records before, %.1f ms for %d during moves"
        .formatted(
            p99Millis(before), before.getTotalCount(), p99Millis(during), during.getTotalCount());
  }

  private static double p99Millis(Histogram nanos) {
    return nanos.getTotalCount() == 0 ? Double.NaN : nanos.getValueAtPercentile(99) / 1e6;
  }
}

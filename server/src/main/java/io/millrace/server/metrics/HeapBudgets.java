package io.millrace.server.metrics;

import io.millrace.concurrent.HeapBudget;
import io.millrace.protocol.record.ReadMemory;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** The budgets of one node. Any thread. */
public final class HeapBudgets {
  private static final int MAX_READ_PERCENT = 60;

  private final Map<HeapShare, HeapBudget> budgets = new EnumMap<>(HeapShare.class);
  private final ReadMemory reads;

  /** Creates the budgets and their metrics. */
  public HeapBudgets(ServerMetrics metrics) {
    HeapBudget pool = HeapShare.TOTAL.newBudget();
    for (HeapShare share : HeapShare.values()) {
      HeapBudget budget =
          switch (share) {
            case TOTAL -> pool;
            case RESPONSES, READS -> share.newBudget();
            default -> share.newBudget(pool);
          };
      budgets.put(share, budget);
      share.publish(budget, metrics);
    }
    reads =
        new ReadMemory(
            of(HeapShare.READS),
            of(HeapShare.RESPONSES),
            Runtime.getRuntime().maxMemory() / 100 * MAX_READ_PERCENT);
  }

  public HeapBudget of(HeapShare share) {
    return Objects.requireNonNull(budgets.get(share));
  }

  public ReadMemory reads() {
    return reads;
  }
}

package io.millrace.server.metrics;

import io.millrace.concurrent.HeapBudget;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** The budgets of one node. Any thread. */
public final class HeapBudgets {
  private final Map<HeapShare, HeapBudget> budgets = new EnumMap<>(HeapShare.class);

  /** Creates the budgets and their metrics. */
  public HeapBudgets(ServerMetrics metrics) {
    HeapBudget pool = HeapShare.TOTAL.newBudget();
    for (HeapShare share : HeapShare.values()) {
      HeapBudget budget =
          switch (share) {
            case TOTAL -> pool;
            case RESPONSES -> share.newBudget();
            default -> share.newBudget(pool);
          };
      budgets.put(share, budget);
      share.publish(budget, metrics);
    }
  }

  public HeapBudget of(HeapShare share) {
    return Objects.requireNonNull(budgets.get(share));
  }
}

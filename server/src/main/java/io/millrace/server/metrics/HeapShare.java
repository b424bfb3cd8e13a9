package io.millrace.server.metrics;

import io.millrace.concurrent.HeapBudget;

/** The shares of the heap for state that clients make a node keep. See docs/limits.md. */
public enum HeapShare {
  FETCH_SESSIONS("fetch-sessions", 6);

  private final String label;
  private final int percent;

  HeapShare(String label, int percent) {
    this.label = label;
    this.percent = percent;
  }

  /** Creates the budget and its metrics. Call it once for each node. */
  public HeapBudget register(ServerMetrics metrics) {
    HeapBudget budget = newBudget();
    publish(budget, metrics);
    return budget;
  }

  public HeapBudget newBudget() {
    return new HeapBudget(label, Runtime.getRuntime().maxMemory() / 100 * percent);
  }

  /** Adds the metrics of a budget that was created earlier. */
  public void publish(HeapBudget budget, ServerMetrics metrics) {
    metrics.gauge(label + "-memory-bytes", budget::used);
    metrics.gauge(label + "-memory-limit-bytes", budget::limit);
    metrics.gauge(label + "-memory-refused", budget::refused);
  }
}

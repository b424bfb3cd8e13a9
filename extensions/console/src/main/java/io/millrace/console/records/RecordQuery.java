package io.millrace.console.records;

/**
 * What a search returns.
 *
 * @param limit the most records in one answer
 * @param maxBytes see {@link RecordView#of}
 */
public record RecordQuery(RecordFilter filter, Order order, int limit, int maxBytes) {
  /**
   * Which records come first: by offset within a partition, and by timestamp between partitions.
   */
  public enum Order {
    NEWEST,
    OLDEST
  }

  public boolean newestFirst() {
    return order == Order.NEWEST;
  }
}

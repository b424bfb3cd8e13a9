package io.millrace.concurrent;

/** The bytes that one owner has in a {@link HeapBudget}. Not thread-safe. */
public final class HeapAccount {
  private final HeapBudget budget;
  private long bytes;

  public HeapAccount(HeapBudget budget) {
    this.budget = budget;
  }

  public HeapBudget budget() {
    return budget;
  }

  public long bytes() {
    return bytes;
  }

  /** A negative number releases bytes. */
  public void add(long change) {
    bytes += change;
    budget.add(change);
  }

  public void set(long total) {
    add(total - bytes);
  }
}

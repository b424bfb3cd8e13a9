package io.millrace.log.producer;

import io.millrace.concurrent.BudgetUser;
import io.millrace.concurrent.HeapBudget;
import io.millrace.protocol.ErrorCode;

/**
 * Counts the producers of one log in the node's budget. Any thread, because a log can be deleted
 * during an append. Only the first two batches of a producer take the lock.
 */
public final class ProducerMemory {
  /** The estimated heap for a producer with one remembered batch. */
  static final long PRODUCER_BYTES = 250;

  /** The same with five batches. */
  static final long BUSY_PRODUCER_BYTES = 410;

  private HeapBudget budget = HeapBudget.unlimited();
  private BudgetUser user = BudgetUser.topic("");
  private long bytes;

  ProducerMemory() {}

  /** Moves the count to a budget, even if that has no room. */
  public synchronized void countIn(HeapBudget other) {
    countIn(other, user.name());
  }

  /** The same, and charges it to the log's topic. */
  public synchronized void countIn(HeapBudget other, String topic) {
    budget.add(user, -bytes);
    budget = other;
    user = BudgetUser.topic(topic);
    budget.add(user, bytes);
  }

  /** Stops counting, when the log goes out of service. */
  public void release() {
    countIn(HeapBudget.unlimited());
  }

  synchronized void add(long change) {
    budget.add(user, change);
    bytes += change;
  }

  synchronized void clear() {
    add(-bytes);
  }

  /** Whether the budget is beyond even its reserve, and this topic has a part in that. */
  synchronized boolean isOverrun() {
    return budget.used() / 3 * 2 > budget.limit() && budget.isNotable(user);
  }

  synchronized SequenceVerdict admit(long producerId) {
    if (budget.admitsNew(user, PRODUCER_BYTES)) {
      return SequenceVerdict.Next.BEGIN;
    }

    return new SequenceVerdict.Refused(
        ErrorCode.THROTTLING_QUOTA_EXCEEDED,
        budget.refusal(user, "reuse producers, lower producer.id.expiration.ms")
            + ", producer="
            + producerId);
  }
}

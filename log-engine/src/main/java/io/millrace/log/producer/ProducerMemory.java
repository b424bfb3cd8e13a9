package io.millrace.log.producer;

import io.millrace.concurrent.HeapBudget;
import io.millrace.protocol.ErrorCode;

/**
 * Counts the producers of one log in the node's budget. Any thread, because a log can be deleted
 * during an append. Batches of known producers do not take the lock.
 */
public final class ProducerMemory {
  /** The estimated heap for a producer with five remembered batches. */
  static final long PRODUCER_BYTES = 400;

  private HeapBudget budget = HeapBudget.unlimited();
  private long bytes;

  ProducerMemory() {}

  /** Moves the count to a budget, even if that has no room. */
  public synchronized void countIn(HeapBudget other) {
    budget.add(-bytes);
    budget = other;
    budget.add(bytes);
  }

  /** Stops counting, when the log goes out of service. */
  public void release() {
    countIn(HeapBudget.unlimited());
  }

  synchronized void resize(int producers) {
    budget.add(producers * PRODUCER_BYTES - bytes);
    bytes = producers * PRODUCER_BYTES;
  }

  synchronized SequenceVerdict admit(long producerId) {
    if (budget.admitsNew(PRODUCER_BYTES)) {
      return SequenceVerdict.Next.BEGIN;
    }

    return new SequenceVerdict.Refused(
        ErrorCode.THROTTLING_QUOTA_EXCEEDED,
        budget.refusal("reuse producers, lower producer.id.expiration.ms")
            + ", producer="
            + producerId);
  }
}

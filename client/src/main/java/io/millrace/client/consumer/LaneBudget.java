package io.millrace.client.consumer;

import java.util.Collection;

/**
 * The bytes that one round of the pump may add to the lanes. Used under the consumer's lock.
 *
 * <p>Records behind a slow handler or in a paused lane can use up the limit. An idle lane therefore
 * still gets one record, unless enough records already wait for a thread.
 */
final class LaneBudget {
  /** Lanes share the limit equally, but with more lanes than this, most are usually empty. */
  private static final int FULL_LANES = 16;

  private final long limit;
  private final long laneLimit;
  private long queued;
  private long waitingForThreads;

  LaneBudget(long limit, int partitions, Collection<? extends ProcessingLane<?, ?>> lanes) {
    this.limit = limit;
    this.laneLimit = limit / Math.max(1, Math.min(FULL_LANES, partitions));
    lanes.forEach(lane -> add(lane, lane.queuedBytes()));
  }

  boolean admitsIdleLanes() {
    return waitingForThreads < limit;
  }

  /** How many more bytes of records may be queued in this lane now. */
  long allowance(ProcessingLane<?, ?> lane) {
    long least = admitsIdleLanes() && lane.isIdle() ? 1 : 0;
    return Math.max(least, Math.min(limit - queued, laneLimit - lane.queuedBytes()));
  }

  void add(ProcessingLane<?, ?> lane, long bytes) {
    queued += bytes;
    if (lane.waitsForThread()) {
      waitingForThreads += bytes;
    }
  }
}

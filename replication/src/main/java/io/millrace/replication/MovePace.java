package io.millrace.replication;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.log.TopicPartitionId;
import io.millrace.replication.follower.CopyLimit;
import java.util.function.IntSupplier;

/**
 * The pace at which moved partitions are copied from one leader. After each fetch, the fetcher
 * pauses for a multiple of the time that the fetch and its flush took. So most of the time of the
 * disks and processors involved is left to producers, and a busy machine is copied from more
 * slowly. The pauses grow with the number of leaders that this broker copies from, because one
 * fetcher works while another pauses. A limit that an operator has set applies as well.
 */
@ConfinedTo("the fetcher's loop")
final class MovePace implements CopyLimit {

  static final int BYTES_PER_FETCH = 1 << 20;
  private static final int REST_FACTOR = 3;
  private static final long LONGEST_REST_NANOS = 1_000_000_000L;

  private final CopyLimit throttle;
  private final Clock clock;
  private final IntSupplier leaders;
  private long sentNanos;
  private long restUntilNanos;
  private boolean copied;

  /**
   * @param throttle the limit of the operator
   * @param leaders from how many leaders this broker copies moved partitions now
   */
  MovePace(CopyLimit throttle, Clock clock, IntSupplier leaders) {
    this.throttle = throttle;
    this.clock = clock;
    this.leaders = leaders;
    this.restUntilNanos = clock.monotonicNanos();
  }

  /** Called before each fetch, when the records of the last one are on disk. */
  @Override
  public long waitNanos(TopicPartitionId id) {
    long now = clock.monotonicNanos();
    if (copied) {
      copied = false;
      long rest = (now - sentNanos) * REST_FACTOR * Math.max(1, leaders.getAsInt());
      restUntilNanos = now + Math.min(LONGEST_REST_NANOS, rest);
    }
    long wait = Math.max(restUntilNanos - now, throttle.waitNanos(id));
    if (wait <= 0) {
      sentNanos = now;
    }
    return Math.max(0, wait);
  }

  @Override
  public int bytesPerFetch(TopicPartitionId id) {
    return Math.min(BYTES_PER_FETCH, throttle.bytesPerFetch(id));
  }

  /** The sooner a partition is complete, the sooner its former replica is removed. */
  @Override
  public boolean takesTurns() {
    return false;
  }

  @Override
  public void copied(TopicPartitionId id, long bytes) {
    throttle.copied(id, bytes);
    copied |= bytes > 0;
  }
}

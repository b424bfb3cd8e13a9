package io.millrace.replication;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.log.TopicPartitionId;
import io.millrace.replication.follower.CopyLimit;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * The pace at which moved partitions are copied from one leader. After each fetch, the fetcher
 * pauses for a multiple of the time that the fetch and its flush took. So most of the time of the
 * disks and processors involved is left to producers, and a busy machine is copied from more
 * slowly. The pauses grow with the number of leaders that this broker copies from, because one
 * fetcher works while another pauses. A throttle that an operator has set replaces the pauses.
 *
 * <p>While neither broker has clients to serve, there are no pauses, and fetches are larger.
 */
@ConfinedTo("the fetcher's loop")
final class MovePace implements CopyLimit {

  static final int MAX_BYTES_PER_FETCH = 1 << 20;

  /** The buffer pool has chunks of 4 MiB. Each larger response would need newly zeroed memory. */
  static final int IDLE_BYTES_PER_FETCH = 3_500 << 10;

  /** A fetch takes this much for each millisecond that the quickest one has taken. */
  private static final int BYTES_PER_MILLISECOND = 128 << 10;

  /** One fetch in this many has the smallest size, to find out how quick a fetch can be. */
  private static final int FETCHES_PER_PROBE = 8;

  private static final long LONGEST_REST_NANOS = 1_000_000_000L;

  /** A faster copy delays producers more; see docs/design/controller.md. */
  enum Speed {
    /** Producers hardly notice the copy. */
    GENTLE(256 << 10, 3),

    /** For partitions that lack a copy, or grow faster than a gentle copy proceeds. */
    URGENT(MAX_BYTES_PER_FETCH, 2);

    private final int minBytesPerFetch;
    private final int restFactor;

    Speed(int minBytesPerFetch, int restFactor) {
      this.minBytesPerFetch = minBytesPerFetch;
      this.restFactor = restFactor;
    }
  }

  private final Speed speed;
  private final CopyLimit throttle;
  private final Predicate<TopicPartitionId> isThrottled;
  private final Clock clock;
  private final ClientActivity clients;
  private final IntSupplier leaders;
  private boolean leaderIdle;
  private long sentNanos;
  private long restUntilNanos;
  private long quickestNanos = Long.MAX_VALUE;
  private long fetches;
  private boolean copied;

  /**
   * @param throttle the limit of the operator
   * @param isThrottled whether that limit applies to a partition
   * @param leaders from how many leaders this broker copies moved partitions at this speed now
   */
  MovePace(
      Speed speed,
      CopyLimit throttle,
      Predicate<TopicPartitionId> isThrottled,
      Clock clock,
      ClientActivity clients,
      IntSupplier leaders) {
    this.clients = clients;
    this.speed = speed;
    this.throttle = throttle;
    this.isThrottled = isThrottled;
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
      fetches++;
      long took = now - sentNanos;
      quickestNanos = Math.min(quickestNanos, took);
      long rest = took * speed.restFactor * Math.max(1, leaders.getAsInt());
      restUntilNanos = isIdle() ? now : now + Math.min(LONGEST_REST_NANOS, rest);
    }
    long wait = isThrottled.test(id) ? throttle.waitNanos(id) : Math.max(0, restUntilNanos - now);
    if (wait == 0) {
      sentNanos = now;
    }
    return wait;
  }

  /** Where every flush or round trip is slow, small fetches would only make the move longer. */
  @Override
  public int bytesPerFetch(TopicPartitionId id) {
    if (isThrottled.test(id)) {
      return Math.min(MAX_BYTES_PER_FETCH, throttle.bytesPerFetch(id));
    }
    if (isIdle()) {
      return IDLE_BYTES_PER_FETCH;
    }
    if (fetches % FETCHES_PER_PROBE == 0) {
      return speed.minBytesPerFetch;
    }
    double bytes = quickestNanos / 1e6 * BYTES_PER_MILLISECOND;
    return (int) Math.max(speed.minBytesPerFetch, Math.min(MAX_BYTES_PER_FETCH, bytes));
  }

  @Override
  public void leaderIsIdle(boolean idle) {
    leaderIdle = idle;
  }

  private boolean isIdle() {
    return leaderIdle && clients.isIdle();
  }

  /** The sooner a partition is complete, the sooner its former replica is removed. */
  @Override
  public boolean takesTurns() {
    return false;
  }

  @Override
  public void copied(TopicPartitionId id, long bytes) {
    throttle.copied(id, bytes);
    copied |= bytes > 0 && !isThrottled.test(id);
  }
}

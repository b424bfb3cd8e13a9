package io.millrace.replication.follower;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.replication.follower.FetchTarget.Purpose;
import java.util.function.BooleanSupplier;

/**
 * How a replica approaches its leader. Decides for what purpose it is fetched next.
 *
 * <pre>
 *   MOVE --is outrun by producers--> URGENT_MOVE --is outrun--> CATCH_UP
 *   any --comes close--> FOLLOW --falls far behind--> CATCH_UP
 * </pre>
 */
@ConfinedTo("the append loop of the partition's log")
public final class CopyProgress {

  /**
   * A replica that was close may fall this many fetches behind, so that a short delay changes
   * nothing.
   */
  private static final int FETCHES_UNTIL_FAR = 4;

  /** The progress of a move is judged over this many fetches, because producers write in bursts. */
  private static final int FETCHES_PER_ROUND = 100;

  /** Producers outrun a move if its lag shrinks by less than this share of what it copies. */
  private static final double MIN_GAIN = 0.25;

  private final long bytesPerFetch;
  private final BooleanSupplier isThrottled;

  // The current round.
  private int fetches;
  private long copiedOffsets;
  private long missingAtStart;

  /**
   * @param bytesPerFetch a replica that is at most one fetch behind is close to its leader
   * @param isThrottled whether an operator's limit applies to the replica. It then catches up
   *     completely before it follows, because following has no limit.
   */
  public CopyProgress(long bytesPerFetch, BooleanSupplier isThrottled) {
    this.isThrottled = isThrottled;
    this.bytesPerFetch = bytesPerFetch;
  }

  /**
   * Records a fetch, and estimates the lag in bytes from the data it returned.
   *
   * @param now what the fetch was for
   * @param fetchedOffsets how many offsets it covered
   * @param fetchedBytes the size of its records
   * @param missingOffsets how many offsets are left up to the leader's high watermark
   */
  public Purpose next(Purpose now, long fetchedOffsets, long fetchedBytes, long missingOffsets) {
    if (missingOffsets <= 0) {
      return Purpose.FOLLOW;
    }
    if (fetchedOffsets <= 0) {
      return now;
    }
    double missingBytes = (double) fetchedBytes / fetchedOffsets * missingOffsets;
    int allowed = now == Purpose.FOLLOW ? FETCHES_UNTIL_FAR : 1;
    boolean mayFollow = now == Purpose.FOLLOW || !isThrottled.getAsBoolean();
    if (mayFollow && missingBytes <= (double) allowed * bytesPerFetch) {
      return Purpose.FOLLOW;
    }
    if (now == Purpose.FOLLOW || now == Purpose.CATCH_UP) {
      return Purpose.CATCH_UP;
    }
    if (!isOutrun(fetchedOffsets, missingOffsets)) {
      return now;
    }
    return now == Purpose.MOVE ? Purpose.URGENT_MOVE : Purpose.CATCH_UP;
  }

  private boolean isOutrun(long fetchedOffsets, long missingOffsets) {
    if (fetches == 0) {
      missingAtStart = missingOffsets + fetchedOffsets;
      copiedOffsets = 0;
    }
    copiedOffsets += fetchedOffsets;
    fetches = (fetches + 1) % FETCHES_PER_ROUND;
    return fetches == 0 && missingAtStart - missingOffsets < copiedOffsets * MIN_GAIN;
  }
}

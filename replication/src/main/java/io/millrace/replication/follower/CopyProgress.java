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

  /**
   * A move cannot keep up with producers once the fetches after which the lag grew outnumber the
   * others by this many.
   */
  private static final int LOST_UNTIL_OUTRUN = 10;

  private final long bytesPerFetch;
  private final BooleanSupplier isThrottled;
  private long missingBefore = Long.MAX_VALUE;
  private int lost;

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
    lost = missingOffsets > missingBefore ? lost + 1 : Math.max(0, lost - 1);
    missingBefore = missingOffsets;
    if (now != Purpose.FOLLOW && lost < LOST_UNTIL_OUTRUN) {
      return now;
    }
    lost = 0;
    return now == Purpose.MOVE ? Purpose.URGENT_MOVE : Purpose.CATCH_UP;
  }
}

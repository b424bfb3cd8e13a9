package io.millrace.replication.follower;

/**
 * Determines where a follower truncates its log when it diverges from the leader's.
 *
 * <p>The leader answers with the largest epoch it has at or below the follower's last one, and
 * where that epoch ends in its log. If the follower has that epoch too, the logs diverge at the
 * smaller of the two end offsets. If not, it truncates at least to the end of its largest epoch
 * below the leader's, and fetches again. Each round removes at least one epoch or reaches the
 * common point, so the process terminates.
 *
 * <p>Pure; any thread.
 */
public final class TruncationRule {

  private TruncationRule() {}

  /**
   * The offset at which the follower's log must end.
   *
   * @param leaderEpoch the leader's largest epoch at or below the follower's last one
   * @param leaderEndOffset where {@code leaderEpoch} ends in the leader's log
   * @param localEpoch the follower's largest epoch at or below {@code leaderEpoch}, -1 when it has
   *     none
   * @param localEndOffset where {@code localEpoch} ends in the follower's log
   * @param localLogStart where the follower's log starts
   * @param localLogEnd where the follower's log ends
   */
  public static long truncateTo(
      int leaderEpoch,
      long leaderEndOffset,
      int localEpoch,
      long localEndOffset,
      long localLogStart,
      long localLogEnd) {
    long shared;
    if (localEpoch < 0) {
      shared = localLogStart;
    } else if (localEpoch == leaderEpoch) {
      shared = Math.min(localEndOffset, leaderEndOffset);
    } else {
      shared = localEndOffset;
    }
    return Math.max(localLogStart, Math.min(shared, localLogEnd));
  }
}

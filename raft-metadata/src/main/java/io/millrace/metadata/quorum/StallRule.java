package io.millrace.metadata.quorum;

import io.millrace.metadata.kv.QuorumStatus;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader that makes no progress resigns, and when it takes part again. It counts
 * ticks instead of time, so that a pause of the whole process is not taken for a stall.
 *
 * <p>Not thread-safe.
 */
final class StallRule {
  /** The limit if the others have stored what this node cannot apply, so the fault is here. */
  static final int OWN_FAULT_TICKS = 5;

  /** The limit if another leader may not do any better. */
  static final int UNKNOWN_FAULT_TICKS = 30;

  /** The others get this long to elect one of themselves. */
  static final int ELECTION_TICKS = 3;

  private long lastApplied = -1;
  private int stalledTicks;
  private int overtakenTicks;
  private int blockedTicks;
  private int deposedTicks;

  /**
   * Why this node should resign; null if it should not. Call it once a second.
   *
   * @param controllerResponds whether the controller has run a task since the last call
   */
  @Nullable String reasonToResign(QuorumStatus status, boolean controllerResponds) {
    long applied = status.appliedIndex();
    boolean replaceable =
        status.leaderId() == status.nodeId() && othersAreMajority(status, voter -> true);
    boolean stalled =
        replaceable
            && applied == lastApplied
            && status.voters().stream().anyMatch(voter -> voter.matchIndex() > applied);
    boolean overtaken = stalled && othersAreMajority(status, voter -> voter.matchIndex() > applied);
    lastApplied = applied;
    stalledTicks = stalled ? stalledTicks + 1 : 0;
    overtakenTicks = overtaken ? overtakenTicks + 1 : 0;
    blockedTicks = replaceable && !controllerResponds ? blockedTicks + 1 : 0;
    deposedTicks = 0;
    if (overtakenTicks >= OWN_FAULT_TICKS) {
      return "the other voters have stored a change, and this node has not for "
          + overtakenTicks
          + " s. Check its metadata disk";
    }
    if (stalledTicks >= UNKNOWN_FAULT_TICKS) {
      return "no change was committed for " + stalledTicks + " s";
    }
    return blockedTicks >= UNKNOWN_FAULT_TICKS
        ? "the controller has been blocked for " + blockedTicks + " s"
        : null;
  }

  /** Whether a node that has resigned can take part again. Call it once a second. */
  boolean mayReturn(QuorumStatus status, boolean isFlushed) {
    deposedTicks = status.leaderId() == status.nodeId() ? 0 : deposedTicks + 1;
    return deposedTicks >= ELECTION_TICKS && isFlushed;
  }

  private static boolean othersAreMajority(
      QuorumStatus status, Predicate<QuorumStatus.Voter> condition) {
    long others =
        status.voters().stream()
            .filter(voter -> voter.nodeId() != status.nodeId())
            .filter(
                voter ->
                    voter.sinceContactMillis() >= 0
                        && voter.sinceContactMillis() < HandOver.CONTACT_MILLIS)
            .filter(condition)
            .count();
    return 2 * others > status.voters().size();
  }
}

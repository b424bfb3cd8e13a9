package io.millrace.metadata.quorum;

import io.millrace.metadata.kv.QuorumStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to another voter before this one stops. This one runs until the other leads,
 * because the election may need its vote. If a transfer fails, the next voter is tried.
 *
 * <p>Ends without a successor if no other voter answers or after a timeout. The others then notice
 * that this process has ended ({@link LeaderWatch}).
 *
 * <p>Confined to the maintenance thread.
 */
final class HandOver {

  static final long LOOK_MILLIS = 20;
  static final long PATIENCE_MILLIS = 10_000;
  static final long LEADERLESS_MILLIS = 2_000;
  // Three heartbeats.
  static final long CONTACT_MILLIS = 1_500;
  private static final long ATTEMPT_MILLIS = 3_000;
  private static final Logger LOG = LoggerFactory.getLogger(HandOver.class);

  private final int nodeId;
  private final Raft raft;
  private final LeaderWatch.Maintenance maintenance;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private int asked = QuorumStatus.NO_LEADER;
  private @Nullable CompletableFuture<?> attempt;
  private Set<Integer> avoided = Set.of();
  private long waitedMillis;
  private long leaderlessMillis;

  HandOver(int nodeId, Raft raft, LeaderWatch.Maintenance maintenance) {
    this.nodeId = nodeId;
    this.raft = raft;
    this.maintenance = maintenance;
  }

  /** This voter's Ratis. */
  interface Raft {
    /** The leader that this voter knows of, itself included, or {@link QuorumStatus#NO_LEADER}. */
    int leaderId();

    /** The state of the voters, as seen by this leader. */
    List<QuorumStatus.Voter> voters();

    /** Asks a voter to take over. Fails if it does not do so in time. */
    CompletableFuture<?> transfer(int successor, long timeoutMillis);
  }

  /** Completes when this voter may stop; at once if it does not lead. Never fails. */
  CompletableFuture<Void> begin() {
    maintenance.run(this::look, 0);
    return ended;
  }

  /**
   * Like {@link #begin}, for a voter that is slow but keeps running. None of the slow nodes is
   * chosen as its successor.
   */
  CompletableFuture<Void> beginAvoiding(Set<Integer> slowNodes) {
    avoided = Set.copyOf(slowNodes);
    return begin();
  }

  private void look() {
    try {
      lookAndAct();
    } catch (RuntimeException closing) {
      end("The metadata quorum closed before its leadership was transferred: " + closing);
    }
  }

  private void lookAndAct() {
    int leader = raft.leaderId();
    if (waitedMillis == 0 && (leader != nodeId || raft.voters().size() < 2)) {
      ended.complete(null);
      return;
    }
    if (leader == nodeId) {
      leaderlessMillis = 0;
      QuorumStatus.Voter next = successor();
      if (next == null) {
        end("No other voter can take over the leadership of the metadata quorum");
        return;
      }
      if (attempt == null || attempt.isDone()) {
        asked = next.nodeId();
        attempt = raft.transfer(asked, ATTEMPT_MILLIS);
      }
    } else if (leader != QuorumStatus.NO_LEADER) {
      end("Another voter leads the metadata quorum now, leader=" + leader);
      return;
    } else {
      leaderlessMillis += LOOK_MILLIS;
    }
    waitedMillis += LOOK_MILLIS;
    if (waitedMillis >= PATIENCE_MILLIS || leaderlessMillis >= LEADERLESS_MILLIS) {
      end("No other voter took over the leadership of the metadata quorum in time");
      return;
    }
    maintenance.run(this::look, LOOK_MILLIS);
  }

  /** The responding voter with the longest log; if possible not the one that was asked last. */
  private QuorumStatus.@Nullable Voter successor() {
    return raft.voters().stream()
        .filter(voter -> voter.nodeId() != nodeId && !avoided.contains(voter.nodeId()))
        .filter(
            voter -> voter.sinceContactMillis() >= 0 && voter.sinceContactMillis() < CONTACT_MILLIS)
        .max(
            Comparator.<QuorumStatus.Voter>comparingInt(voter -> voter.nodeId() == asked ? 0 : 1)
                .thenComparingLong(QuorumStatus.Voter::matchIndex))
        .orElse(null);
  }

  private void end(String outcome) {
    LOG.info(outcome);
    ended.complete(null);
  }
}

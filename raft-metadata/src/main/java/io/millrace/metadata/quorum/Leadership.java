package io.millrace.metadata.quorum;

import io.millrace.metadata.kv.AppliedLog;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this node leads, in one term at a time:
 *
 * <pre>
 *   follower ──Ratis' leader is ready, and proposals are possible──► ready
 *      ▲───────────────────────── not leader ────────────────────────────┘
 * </pre>
 *
 * <p>The end of a term can be reported before its beginning, because the calls come from different
 * threads of Ratis. A lost term never becomes ready. The flag changes at once. The followers of the
 * log are told on the maintenance thread, because Ratis holds a lock during the call.
 */
final class Leadership {

  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
  private static final long NONE = -1;

  private final AppliedLog applied;
  private final Executor maintenance;
  // Guarded by this, except for reads of the flag.
  private long announcedTerm = NONE;
  private long lostTerm = NONE;
  private boolean enabled;
  private volatile boolean ready;

  /**
   * @param maintenance tells the followers of the log that leadership has ended
   */
  Leadership(AppliedLog applied, Executor maintenance) {
    this.applied = applied;
    this.maintenance = maintenance;
  }

  boolean isReady() {
    return ready;
  }

  /** Proposals are possible from now on. A single voter can lead before. */
  void enable() {
    long term;
    synchronized (this) {
      enabled = true;
      term = announcedTerm;
    }
    if (term != NONE) {
      ready(term);
    }
  }

  /** Ratis leads in the term and has applied all previously committed entries. Applier thread. */
  void onLeaderReady(long term) {
    synchronized (this) {
      announcedTerm = term;
      if (!enabled) {
        return;
      }
    }
    ready(term);
  }

  /** This node does not lead in any term up to this one. Any thread; does not block. */
  void onNotLeader(long term) {
    synchronized (this) {
      lostTerm = Math.max(lostTerm, term);
      if (announcedTerm <= lostTerm) {
        announcedTerm = NONE;
        ready = false;
      }
    }
    maintenance.execute(
        () -> {
          LOG.info("This node does not lead the metadata quorum, term={}", term);
          applied.notLeader(term);
        });
  }

  /** Gives up a term without waiting for Ratis or the maintenance thread. Any thread. */
  void resign(long term) {
    onNotLeader(term);
    applied.notLeader(term);
  }

  /** This node will not lead again, because it stops or has failed. */
  void end() {
    synchronized (this) {
      lostTerm = Long.MAX_VALUE;
      announcedTerm = NONE;
      ready = false;
    }
    applied.notLeader(Long.MAX_VALUE);
  }

  private void ready(long term) {
    synchronized (this) {
      if (term <= lostTerm || ready) {
        return;
      }
      ready = true;
    }
    LOG.info(
        "This node leads the metadata quorum, term={} revision={}",
        term,
        applied.view().revision());
    applied.leaderReady(term);
  }
}

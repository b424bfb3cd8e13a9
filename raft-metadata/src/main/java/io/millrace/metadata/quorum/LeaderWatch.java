package io.millrace.metadata.quorum;

import io.millrace.metadata.kv.QuorumStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election at once when the leader's process has ended. Without heartbeats, a voter
 * cannot tell whether the leader is dead or slow, so Ratis waits for a long time. If the leader's
 * port refuses connections, the process has ended, and this voter does not wait.
 *
 * <p>The other voters start elections {@link #STAGGER_MILLIS} apart, so that they do not split the
 * votes, and only once for each leader and term. If no candidate wins, or if the port does not
 * answer at all (no power, no network), the timeout of Ratis applies.
 *
 * <p>Confined to the maintenance thread.
 */
final class LeaderWatch implements AutoCloseable {

  static final long STAGGER_MILLIS = 500;

  /** A leader that is not replaced within this time was probably not dead. */
  private static final long DEATH_MILLIS = 5_000;

  private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);

  private record Death(int leader, long term) {}

  /** A leader that is elected again may have restarted on another address. */
  private record Watched(int leader, long term, @Nullable VoterAddress address) {}

  private final int nodeId;
  private final VoterDirectory directory;
  private final Maintenance maintenance;
  private @Nullable Raft raft;
  private @Nullable Watched watched;
  private long frozenTerm = -1;
  private VoterDirectory.@Nullable Line line;
  private volatile Death lastDeath = new Death(QuorumStatus.NO_LEADER, -1);

  LeaderWatch(int nodeId, VoterDirectory directory, Maintenance maintenance) {
    this.nodeId = nodeId;
    this.directory = directory;
    this.maintenance = maintenance;
  }

  /** The maintenance thread. Runs a task after a delay, unless it has ended. */
  interface Maintenance {
    void run(Runnable task, long afterMillis);
  }

  /** This voter's Ratis. */
  interface Raft {
    /** The leader that this voter follows, or {@link QuorumStatus#NO_LEADER}. */
    int leaderId();

    long term();

    /** The controller port of a member; null if it is not a member. */
    @Nullable VoterAddress address(int leader);

    /** How many members start an election before this one. */
    int membersBefore(int goneLeader);

    /** Starts an election without a pre-vote; false if that is not possible. */
    boolean stand(int goneLeader);
  }

  /** Starts to watch the leader. */
  void start(Raft running) {
    raft = running;
  }

  /** Checks which voter leads. */
  void observe() {
    Raft running = raft;
    int leader = running == null ? QuorumStatus.NO_LEADER : running.leaderId();
    // Without a leader, an election is in progress. Wait for its result.
    if (running == null || leader == QuorumStatus.NO_LEADER) {
      return;
    }
    VoterAddress address = running.address(leader);
    Watched current = new Watched(leader, running.term(), address);
    if (current.equals(watched)) {
      return;
    }
    close();
    watched = current;
    if (leader != nodeId && address != null) {
      line = directory.keepLine(address, () -> maintenance.run(() -> gone(running, current), 0));
    }
  }

  /**
   * The leader of a term if its port refused connections, or {@link QuorumStatus#NO_LEADER}. Any
   * thread.
   */
  int deadLeaderOf(long term) {
    Death death = lastDeath;
    return death.term == term ? death.leader : QuorumStatus.NO_LEADER;
  }

  private void gone(Raft running, Watched gone) {
    int leader = gone.leader;
    long term = gone.term;
    boolean leads = running.leaderId() == leader && running.term() == term;
    if (leads && gone.equals(watched) && lastDeath.term != term) {
      lastDeath = new Death(leader, term);
      long wait = running.membersBefore(leader) * STAGGER_MILLIS;
      maintenance.run(() -> stand(running, leader, term), wait);
      maintenance.run(() -> forgetDeath(term), DEATH_MILLIS);
    }
  }

  /**
   * Schedules an election, because other nodes agree that this leader does not answer. Its process
   * may still be alive.
   */
  void frozen(int leader) {
    Raft running = raft;
    if (running != null
        && leader != nodeId
        && running.leaderId() == leader
        && running.term() != frozenTerm) {
      long term = running.term();
      frozenTerm = term;
      maintenance.run(
          () -> stand(running, leader, term), running.membersBefore(leader) * STAGGER_MILLIS);
    }
  }

  private void forgetDeath(long term) {
    if (lastDeath.term == term) {
      lastDeath = new Death(QuorumStatus.NO_LEADER, term);
    }
  }

  private void stand(Raft running, int leader, long term) {
    if (running.leaderId() == leader && running.term() == term) {
      boolean started = running.stand(leader);
      LOG.info(
          "The leader of the metadata quorum is {}, leader={} term={} candidate={}",
          lastDeath.term == term ? "dead" : "frozen",
          leader,
          term,
          started);
    }
  }

  @Override
  public void close() {
    if (line != null) {
      line.close();
      line = null;
    }
    watched = null;
  }
}

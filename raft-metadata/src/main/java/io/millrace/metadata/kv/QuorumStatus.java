package io.millrace.metadata.kv;

import io.millrace.protocol.Uuid;
import java.util.List;

/**
 * The state of the quorum, as seen by one voter.
 *
 * @param nodeId the node that answers
 * @param leaderId the node that leads, or {@link #NO_LEADER}
 * @param leaderReady whether the leader is this node and has applied all entries of earlier terms
 * @param term the current term; the controller's epoch
 * @param commitIndex the last log index known to be on a majority
 * @param appliedIndex the last log index applied here
 * @param revision the last revision applied here
 * @param voters every member; match index and contact are known to the leader only
 * @param observers nodes that can become voters; known to the leader only
 */
public record QuorumStatus(
    int nodeId,
    int leaderId,
    boolean leaderReady,
    long term,
    long commitIndex,
    long appliedIndex,
    long revision,
    List<Voter> voters,
    List<Voter> observers) {

  /** No leader is known. */
  public static final int NO_LEADER = -1;

  /** An unknown number. */
  public static final long UNKNOWN = -1;

  public QuorumStatus {
    voters = List.copyOf(voters);
    observers = List.copyOf(observers);
  }

  /** A status without observers. */
  public QuorumStatus(
      int nodeId,
      int leaderId,
      boolean leaderReady,
      long term,
      long commitIndex,
      long appliedIndex,
      long revision,
      List<Voter> voters) {
    this(
        nodeId,
        leaderId,
        leaderReady,
        term,
        commitIndex,
        appliedIndex,
        revision,
        voters,
        List.of());
  }

  /** The same with observers. */
  public QuorumStatus withObservers(List<Voter> newObservers) {
    return new QuorumStatus(
        nodeId,
        leaderId,
        leaderReady,
        term,
        commitIndex,
        appliedIndex,
        revision,
        voters,
        newObservers);
  }

  /**
   * A voter or an observer.
   *
   * @param incarnation identifies the storage of the node; see {@link QuorumStatus#incarnation}
   * @param matchIndex the last log index known to be on that voter's disk, or {@link #UNKNOWN}
   * @param lag how many entries it is behind the leader's log, or {@link #UNKNOWN}
   * @param sinceContactMillis how long ago it answered last, or {@link #UNKNOWN}
   */
  public record Voter(
      int nodeId,
      String incarnation,
      String host,
      int port,
      long matchIndex,
      long lag,
      long sinceContactMillis) {

    /** The id of the node's data directory; {@link Uuid#ZERO} if it has none. */
    public Uuid directoryId() {
      return QuorumStatus.directoryId(incarnation);
    }
  }

  /**
   * Names an incarnation. The id of the data directory stays the same when a node loses only its
   * metadata, so a random text makes the incarnation unique.
   */
  public static String incarnation(Uuid directoryId, String random) {
    return directoryId.equals(Uuid.ZERO) ? random : directoryId + "." + random;
  }

  /** The data directory of an incarnation; {@link Uuid#ZERO} if its name has none. */
  public static Uuid directoryId(String incarnation) {
    int dot = incarnation.indexOf('.');
    return dot < 0 ? Uuid.ZERO : Uuid.parse(incarnation.substring(0, dot));
  }
}

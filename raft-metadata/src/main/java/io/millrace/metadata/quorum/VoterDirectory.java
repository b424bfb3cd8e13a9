package io.millrace.metadata.quorum;

import io.millrace.metadata.quorum.proto.JoinAnswer;
import io.millrace.metadata.quorum.proto.JoinRequest;
import io.millrace.metadata.quorum.proto.VoterStatus;
import java.util.concurrent.CompletableFuture;

/**
 * Connects a voter with the controller ports of the others, apart from Ratis. They answer with
 * {@code RatisQuorum.voterStatus()} and {@code RatisQuorum.admit(request)}.
 *
 * <p>Thread-safe. Futures fail if the other voter does not answer in time (a few seconds for a
 * probe, a minute for a join).
 */
public interface VoterDirectory {

  /** Asks a voter for its status. */
  CompletableFuture<VoterStatus> probe(VoterAddress voter);

  /** Asks a voter to add the sender to the quorum. */
  CompletableFuture<JoinAnswer> join(VoterAddress voter, JoinRequest request);

  /**
   * Keeps a connection to a voter until it is closed.
   *
   * @param gone called from any thread whenever the voter's port refuses connections, which means
   *     that its process has ended. Not called if the port does not answer or cannot be reached.
   */
  Line keepLine(VoterAddress voter, Runnable gone);

  /** How Ratis is secured on the same ports. */
  default RaftAccess raftAccess() {
    return new RaftAccess(null);
  }

  /** A connection that stays open. */
  interface Line extends AutoCloseable {
    @Override
    void close();
  }
}

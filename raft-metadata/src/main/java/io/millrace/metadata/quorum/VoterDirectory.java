package io.millrace.metadata.quorum;

import com.google.protobuf.ByteString;
import io.millrace.metadata.quorum.proto.JoinAnswer;
import io.millrace.metadata.quorum.proto.JoinRequest;
import io.millrace.metadata.quorum.proto.RaftCall;
import io.millrace.metadata.quorum.proto.VoterStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Connects a voter with the controller ports of the others. They answer with the methods {@code
 * voterStatus}, {@code admit} and {@code receive} of their {@code RatisQuorum}.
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

  /** A link to a voter for the requests of Ratis. It connects when it is first used. */
  Link link(VoterAddress voter);

  /** A connection that is opened again for the next request after it has ended. */
  interface Link {
    /**
     * Sends a request. The future has the encoded reply. It fails if the connection ends, if the
     * voter refuses, or with a {@code TimeoutException} as the cause.
     */
    CompletableFuture<ByteString> call(RaftCall call, Duration timeout);

    /** Closes the connection, if there is one. Open requests fail. */
    void disconnect();
  }

  /** A connection that stays open. */
  interface Line extends AutoCloseable {
    @Override
    void close();
  }
}

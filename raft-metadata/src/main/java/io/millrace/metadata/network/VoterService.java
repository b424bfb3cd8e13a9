package io.millrace.metadata.network;

import com.google.protobuf.ByteString;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.kv.MetadataLog;
import io.millrace.metadata.quorum.proto.JoinAnswer;
import io.millrace.metadata.quorum.proto.JoinRequest;
import io.millrace.metadata.quorum.proto.RaftCall;
import io.millrace.metadata.quorum.proto.VoterStatus;
import java.util.concurrent.CompletableFuture;

/**
 * The services of a voter at its controller port. Thread-safe. Called on network threads, so the
 * methods must not block.
 */
public interface VoterService {

  /** The encoded reply to a request of Ratis on another voter. Fails if Ratis is not running. */
  CompletableFuture<ByteString> receive(RaftCall call);

  /** The answer to a probe. */
  VoterStatus voterStatus();

  /** The answer to a voter that wants to join. */
  CompletableFuture<JoinAnswer> admit(JoinRequest request);

  /**
   * The log that brokers follow.
   *
   * @throws IllegalStateException if this node does not have it. The connection is closed then, and
   *     the other side uses the next voter.
   */
  MetadataLog log();

  /** Whether this node belongs to another cluster, as far as it knows. */
  default boolean isForeignTo(String clusterId) {
    return false;
  }

  /** Handles requests if it is active. */
  Controller controller();
}

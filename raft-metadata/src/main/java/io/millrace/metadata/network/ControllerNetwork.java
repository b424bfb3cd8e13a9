package io.millrace.metadata.network;

import io.millrace.metadata.quorum.RaftAccess;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.protocol.tls.NodeTrust;
import org.jspecify.annotations.Nullable;

/** The threads and the security of a node's connections to and from controller ports. */
public record ControllerNetwork(NetworkLoops loops, RaftAccess raftAccess) {

  /**
   * @param trust null for plain connections
   */
  public static ControllerNetwork of(NetworkLoops loops, @Nullable NodeTrust trust) {
    return new ControllerNetwork(loops, new RaftAccess(trust));
  }

  @Nullable NodeTrust trust() {
    return raftAccess.trust();
  }
}

package io.millrace.metadata.quorum;

import io.millrace.metadata.kv.QuorumStatus;
import io.millrace.metadata.quorum.proto.VoterIdentity;
import io.millrace.protocol.Uuid;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Converts voters to the peers of Ratis. The id of a peer is {@code <node id>-<incarnation>}, and
 * its address is the controller port.
 */
final class Voters {

  private Voters() {}

  static VoterIdentity identity(VoterAddress address, String incarnation) {
    return VoterIdentity.newBuilder()
        .setNodeId(address.nodeId())
        .setIncarnation(incarnation)
        .setHost(address.host())
        .setPort(address.port())
        .build();
  }

  static VoterIdentity identity(RaftPeer peer) {
    String id = peer.getId().toString();
    String address = peer.getAddress() == null ? "" : peer.getAddress();
    int dash = id.indexOf('-');
    int colon = address.lastIndexOf(':');
    String host = colon < 0 ? address : address.substring(0, colon);
    return VoterIdentity.newBuilder()
        .setNodeId(Integer.parseInt(id.substring(0, dash)))
        .setIncarnation(id.substring(dash + 1))
        .setHost(host.startsWith("[") ? host.substring(1, host.length() - 1) : host)
        .setPort(colon < 0 ? 0 : Integer.parseInt(address.substring(colon + 1)))
        .build();
  }

  /** The data directory of a voter; {@link Uuid#ZERO} if it is unknown. */
  static Uuid directoryId(VoterIdentity voter) {
    return QuorumStatus.directoryId(voter.getIncarnation());
  }

  static List<VoterAddress> addresses(Collection<VoterIdentity> voters) {
    return voters.stream().map(Voters::address).toList();
  }

  static VoterAddress address(VoterIdentity voter) {
    return new VoterAddress(voter.getNodeId(), voter.getHost(), voter.getPort());
  }

  static List<VoterIdentity> identities(Collection<RaftPeer> peers) {
    return peers.stream()
        .map(Voters::identity)
        .sorted(
            Comparator.comparingInt(VoterIdentity::getNodeId)
                .thenComparing(VoterIdentity::getIncarnation))
        .toList();
  }

  static RaftPeerId peerId(VoterIdentity voter) {
    return RaftPeerId.valueOf(voter.getNodeId() + "-" + voter.getIncarnation());
  }

  static RaftPeer peer(VoterIdentity voter) {
    String host = voter.getHost();
    return RaftPeer.newBuilder()
        .setId(peerId(voter))
        .setAddress((host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + voter.getPort())
        .build();
  }

  static List<RaftPeer> peers(Collection<VoterIdentity> voters) {
    return voters.stream().map(Voters::peer).toList();
  }

  /** Whether both are the same incarnation of the same node. Addresses may differ. */
  static boolean same(VoterIdentity one, VoterIdentity other) {
    return one.getNodeId() == other.getNodeId()
        && one.getIncarnation().equals(other.getIncarnation());
  }

  /** The voters, with some of them replaced by the same incarnation at another address. */
  static List<VoterIdentity> replace(List<VoterIdentity> voters, List<VoterIdentity> moved) {
    return voters.stream()
        .map(voter -> moved.stream().filter(one -> same(one, voter)).findFirst().orElse(voter))
        .toList();
  }

  static String describe(Collection<VoterIdentity> voters) {
    return voters.stream().map(Voters::describe).toList().toString();
  }

  static String describe(VoterIdentity voter) {
    return voter.getNodeId()
        + "-"
        + voter.getIncarnation()
        + "@"
        + voter.getHost()
        + ":"
        + voter.getPort();
  }
}

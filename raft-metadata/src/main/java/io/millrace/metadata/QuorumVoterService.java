package io.millrace.metadata;

import com.google.protobuf.ByteString;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.kv.MetadataLog;
import io.millrace.metadata.kv.QuorumStatus;
import io.millrace.metadata.network.VoterService;
import io.millrace.metadata.quorum.RatisQuorum;
import io.millrace.metadata.quorum.VoterAddress;
import io.millrace.metadata.quorum.proto.JoinAnswer;
import io.millrace.metadata.quorum.proto.JoinRequest;
import io.millrace.metadata.quorum.proto.RaftCall;
import io.millrace.metadata.quorum.proto.VoterIdentity;
import io.millrace.metadata.quorum.proto.VoterStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the port of a voter with its quorum and controller.
 *
 * @param clusterId the cluster that this node belongs to; returns null while it is unknown
 * @param voters the current voters, as far as this node knows
 * @param findings see {@link MetadataNode#publishFindings}
 */
record QuorumVoterService(
    RatisQuorum quorum,
    Controller controller,
    Supplier<@Nullable String> clusterId,
    Supplier<List<VoterAddress>> voters,
    Supplier<Map<String, Integer>> findings)
    implements VoterService {

  @Override
  public CompletableFuture<ByteString> receive(RaftCall call) {
    return quorum.receive(call);
  }

  @Override
  public VoterStatus voterStatus() {
    VoterStatus status = quorum.voterStatus().toBuilder().putAllFindings(findings.get()).build();
    if (quorum.isVoter() || clusterId.get() == null) {
      return status;
    }
    // New nodes may know only the address of this one.
    VoterStatus.Builder answer = status.toBuilder().clearMembers();
    for (VoterAddress voter : voters.get()) {
      answer.addMembers(
          VoterIdentity.newBuilder()
              .setNodeId(voter.nodeId())
              .setHost(voter.host())
              .setPort(voter.port()));
    }
    return answer.build();
  }

  @Override
  public CompletableFuture<JoinAnswer> admit(JoinRequest request) {
    String theirs = request.getClusterId();
    if (isForeignTo(theirs)) {
      return CompletableFuture.completedFuture(
          JoinAnswer.newBuilder()
              .setStatus(JoinAnswer.Status.REFUSED)
              .setLeaderId(QuorumStatus.NO_LEADER)
              .setReason(
                  "its data belong to cluster " + theirs + ", and the voters to " + clusterId.get())
              .build());
    }
    return quorum.admit(request);
  }

  @Override
  public boolean isForeignTo(String theirs) {
    String own = clusterId.get();
    return own != null && !theirs.isEmpty() && !theirs.equals(own);
  }

  @Override
  public MetadataLog log() {
    if (!quorum.isVoter()) {
      throw new IllegalStateException("this node does not have the metadata");
    }
    return quorum;
  }
}

package io.millrace.metadata.quorum;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a node vote while it is being added. If the leader dies then, the others may already need
 * its vote, so it must answer whatever its own log says about the voters (Ongaro's thesis, section
 * 4.1). Ratis refuses until the leader has said that the node has caught up, and closes the server
 * if it starts an election before its log names it as a voter.
 *
 * <p>Thread-safe: called by {@link RaftReceiver} and the maintenance thread.
 */
final class NewVoter {

  private static final Logger LOG = LoggerFactory.getLogger(NewVoter.class);

  /** Null unless this node waits to be added. */
  private RaftServer.@Nullable Division waiting;

  synchronized void awaitAddition(RaftServer.Division division) {
    waiting = division;
  }

  /** Call it before Ratis gets a request for a vote. */
  synchronized void prepareToVote() {
    RaftServer.Division division = waiting;
    if (division == null) {
      return;
    }
    long term = division.getInfo().getCurrentTerm(); // do this first: Ratis rejects a stale term
    RaftPeerId leader = division.getInfo().getLeaderId();
    if (leader == null) {
      return;
    }
    try {
      if (!isRunning(division)) {
        LOG.info("This node takes part in an election before its addition is complete");
        repeatHeartbeat(division, leader, term);
      }
      allowCandidacy(division, isVoter(division));
    } catch (IOException e) {
      LOG.warn("This node cannot vote yet, cause={}", e.toString());
    }
  }

  /** Ends the special treatment when the log names this node. Call it every second. */
  synchronized void check() {
    RaftServer.Division division = waiting;
    if (division != null && isRunning(division) && isVoter(division)) {
      try {
        allowCandidacy(division, true);
        waiting = null;
      } catch (IOException closing) {
        LOG.debug("Ratis is closing", closing);
      }
    }
  }

  /** A heartbeat of the last leader that changes neither term nor log, and says "caught up". */
  private static void repeatHeartbeat(RaftServer.Division division, RaftPeerId leader, long term)
      throws IOException {
    division
        .getRaftServer()
        .appendEntries(
            AppendEntriesRequestProto.newBuilder()
                .setServerRequest(
                    RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftNode.GROUP)))
                .setLeaderTerm(term)
                .setLeaderCommit(-1)
                .setInitializing(false)
                .build());
  }

  private static void allowCandidacy(RaftServer.Division division, boolean allow)
      throws IOException {
    ClientId client = ClientId.randomId();
    division
        .getRaftServer()
        .leaderElectionManagement(
            allow
                ? LeaderElectionManagementRequest.newResume(
                    client, division.getId(), RaftNode.GROUP, 0)
                : LeaderElectionManagementRequest.newPause(
                    client, division.getId(), RaftNode.GROUP, 0));
  }

  private static boolean isRunning(RaftServer.Division division) {
    return division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
  }

  private static boolean isVoter(RaftServer.Division division) {
    return division.getRaftConf().getPeer(division.getId()) != null;
  }
}

package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.millrace.metadata.quorum.proto.RaftCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cuts the power of voters whose disks forget every file name that was not flushed. */
class PowerCutTest {

  private static final int CUTS = 3;

  @TempDir Path directory;

  @Test
  void acknowledgedEntries_surviveRepeatedPowerCuts() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 1)) {
      ForgetfulDisk disk = forgetful(voters, 1);
      for (int i = 0; i < CUTS; i++) {
        // given an entry in a new segment: Ratis begins one in each term
        voters.start(1);
        voters.awaitLeader();
        voters.put("/k" + i, "v");

        // when
        disk.cutPower();
        voters.stop(1);
        disk.restore();
      }

      // then
      voters.start(1);
      voters.awaitLeader();
      for (int i = 0; i < CUTS; i++) {
        assertThat(voters.get(1, "/k" + i)).isEqualTo("v");
      }
    }
  }

  @Test
  void voteForACandidate_isDurableBeforeItIsSent() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given a voter that has lost the others
      ForgetfulDisk disk = forgetful(voters, 1);
      voters.startAll();
      voters.put("/k", "v");
      voters.awaitValue(1, "/k", "v");
      String candidate = Voters.peerId(voters.voter(2).voterStatus().getSelf()).toString();
      voters.stop(2);
      voters.stop(3);

      // when
      long term = voters.voter(1).status().term() + 100;
      RequestVoteReplyProto reply = requestVote(voters.voter(1), candidate, term);
      disk.cutPower();

      // then
      assertThat(reply.getServerReply().getSuccess()).isTrue();
      assertThat(Files.readString(disk.durable(voters.log(1).resolve("raft-meta"))))
          .contains("term=" + term, "votedFor=" + candidate);
    }
  }

  private ForgetfulDisk forgetful(TestVoters voters, int nodeId) throws IOException {
    Path tree = voters.directory(nodeId).resolve("raft");
    ForgetfulDisk disk = new ForgetfulDisk(tree, directory.resolve("durable-" + nodeId));
    voters.disk(nodeId, disk);
    return disk;
  }

  private static RequestVoteReplyProto requestVote(RatisQuorum voter, String candidate, long term)
      throws IOException {
    RaftPeerId self = Voters.peerId(voter.voterStatus().getSelf());
    RequestVoteRequestProto request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(RaftPeerId.valueOf(candidate).toByteString())
                    .setReplyId(self.toByteString())
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftNode.GROUP)))
            .setCandidateTerm(term)
            .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(term).setIndex(1_000))
            .build();
    RaftCall call =
        RaftCall.newBuilder()
            .setKind(RaftCall.Kind.VOTE)
            .setRequest(ByteString.copyFrom(request.toByteArray()))
            .build();
    return RequestVoteReplyProto.parseFrom(voter.receive(call).join().toByteArray());
  }
}

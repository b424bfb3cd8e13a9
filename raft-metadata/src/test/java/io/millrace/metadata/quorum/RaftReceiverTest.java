package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.millrace.metadata.quorum.proto.RaftCall;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests to one voter of three, after the others have stopped. */
class RaftReceiverTest {

  /** A point in Ratis after it has checked the term of a request, and before it answers. */
  private static final String DURING_APPEND = "RaftServerImpl.appendEntries.logComplete";

  private static final String START_OF_LOG_WORKER = "SegmentedRaftLogWorker.runWorker";

  @TempDir Path directory;

  @Test
  void appendThatIsStillQueuedWhenTheVoterStops_fails() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given a voter whose log writes nothing
      lastVoter(voters);
      voters.stop(1);
      CompletableFuture<Void> workerEnded = new CompletableFuture<>();
      CompletableFuture<Void> queued = new CompletableFuture<>();
      CodeInjectionForTesting.put(
          START_OF_LOG_WORKER,
          (local, remote, arguments) -> {
            workerEnded.complete(null);
            throw new IllegalStateException("no worker in this test");
          });
      CodeInjectionForTesting.put(
          DURING_APPEND, (local, remote, arguments) -> queued.complete(null));
      try {
        RatisQuorum voter = voters.start(1);
        workerEnded.get();
        TestVoters.await("the start of Ratis", () -> !voter.status().voters().isEmpty());
        RaftPeerId self = Voters.peerId(voter.voterStatus().getSelf());
        List<RaftPeer> three = Voters.peers(voter.voterStatus().getMembersList());
        TermIndex end = lastEntry(voter, self);
        LogEntryProto entry = members(voter.status().term() + 10, end.getIndex() + 1, three);
        CompletableFuture<ByteString> reply = voter.receive(entries(self, end, entry));
        queued.get();

        // when
        voters.stop(1);

        // then
        assertThatThrownBy(reply::get).hasMessageContaining("has stopped");
      } finally {
        CodeInjectionForTesting.remove(START_OF_LOG_WORKER);
        CodeInjectionForTesting.remove(DURING_APPEND);
      }
    }
  }

  @Test
  void requestOfATermThatEndsMeanwhile_isNotAcknowledged() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given
      RatisQuorum voter = lastVoter(voters);
      RaftPeerId self = Voters.peerId(voter.voterStatus().getSelf());
      long term = voter.status().term() + 100;
      CompletableFuture<Void> appending = new CompletableFuture<>();
      CompletableFuture<Void> termHasEnded = new CompletableFuture<>();
      CodeInjectionForTesting.put(
          DURING_APPEND,
          (local, remote, arguments) -> {
            if (appending.complete(null)) {
              termHasEnded.join();
            }
            return true;
          });

      try {
        // when
        CompletableFuture<ByteString> reply =
            voter.receive(append(RaftCall.Kind.ENTRIES, self, term));
        appending.get();
        voter.receive(append(RaftCall.Kind.HEARTBEAT, self, term + 1)).get();
        termHasEnded.complete(null);

        // then
        assertThatThrownBy(reply::get).hasMessageContaining("term " + term + " has ended");
      } finally {
        termHasEnded.complete(null);
        CodeInjectionForTesting.remove(DURING_APPEND);
      }
    }
  }

  @Test
  void requestsForAnotherIncarnation_andInvalidOnes_areRefused() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      RatisQuorum voter = lastVoter(voters);
      RaftCall forAnother = append(RaftCall.Kind.HEARTBEAT, RaftPeerId.valueOf("1-other"), 1_000);
      RaftCall invalid =
          forAnother.toBuilder().setRequest(ByteString.copyFromUtf8("noise")).build();

      assertThatThrownBy(voter.receive(forAnother)::get).hasMessageContaining("not 1-other");
      assertThatThrownBy(voter.receive(invalid)::get).hasMessageContaining("InvalidProtocolBuffer");
      assertThat(voter.status().term()).isLessThan(1_000);
    }
  }

  @Test
  void snapshotOfAFormerLeader_doesNotChangeTheVoters() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      RatisQuorum voter = lastVoter(voters);
      RaftPeer self = Voters.peers(List.of(voter.voterStatus().getSelf())).get(0);
      InstallSnapshotRequestProto chunk =
          InstallSnapshotRequestProto.newBuilder()
              .setServerRequest(header(self.getId()))
              .setLeaderTerm(voter.status().term() - 1)
              .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.getDefaultInstance())
              .setLastRaftConfigurationLogEntryProto(
                  LogEntryProto.newBuilder()
                      .setConfigurationEntry(
                          RaftConfigurationProto.newBuilder().addPeers(self.getRaftPeerProto())))
              .build();

      Throwable refusal =
          catchThrowable(voter.receive(call(RaftCall.Kind.SNAPSHOT_CHUNK, chunk))::get);

      assertThat(voter.status().voters()).hasSize(3);
      assertThat(refusal).hasMessageContaining("has ended");
    }
  }

  @Test
  void changeOfTheVoters_survivesTruncationAndLateRequests() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given a voter with an entry of a former leader
      RatisQuorum voter = lastVoter(voters);
      RaftPeerId self = Voters.peerId(voter.voterStatus().getSelf());
      List<RaftPeer> three = Voters.peers(voter.voterStatus().getMembersList());
      TermIndex end = lastEntry(voter, self);
      long term = voter.status().term() + 10;
      long next = end.getIndex() + 1;
      voter.receive(entries(self, end, members(term - 1, next, three))).get();
      LogEntryProto before = members(term, next, three);
      LogEntryProto change = members(term, next + 1, withoutAnother(three, self));

      voter.receive(entries(self, end, before, change)).get();
      assertThat(voter.status().voters()).as("after the truncation").hasSize(2);

      voter.receive(entries(self, end, before)).get();
      assertThat(voter.status().voters()).as("after a late entry").hasSize(2);

      InstallSnapshotRequestProto chunk =
          InstallSnapshotRequestProto.newBuilder()
              .setServerRequest(header(self))
              .setLeaderTerm(term)
              .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.getDefaultInstance())
              .setLastRaftConfigurationLogEntryProto(before)
              .build();
      voter.receive(call(RaftCall.Kind.SNAPSHOT_CHUNK, chunk)).get();
      assertThat(voter.status().voters()).as("after a late snapshot").hasSize(2);
    }
  }

  /** Asks with a pre-vote, which changes nothing. */
  private static TermIndex lastEntry(RatisQuorum voter, RaftPeerId self) throws Exception {
    RequestVoteRequestProto question =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(header(self))
            .setPreVote(true)
            .build();
    ByteString reply = voter.receive(call(RaftCall.Kind.VOTE, question)).get();
    return TermIndex.valueOf(RequestVoteReplyProto.parseFrom(reply.toByteArray()).getLastEntry());
  }

  private static List<RaftPeer> withoutAnother(List<RaftPeer> three, RaftPeerId self) {
    return three.get(0).getId().equals(self) ? three.subList(0, 2) : three.subList(1, 3);
  }

  private static LogEntryProto members(long term, long index, List<RaftPeer> peers) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(peers)))
        .build();
  }

  private static RaftCall entries(RaftPeerId to, TermIndex previous, LogEntryProto... entries) {
    return call(
        RaftCall.Kind.ENTRIES,
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header(to))
            .setLeaderTerm(entries[0].getTerm())
            .setLeaderCommit(previous.getIndex())
            .setPreviousLog(previous.toProto())
            .addAllEntries(List.of(entries))
            .build());
  }

  private static RatisQuorum lastVoter(TestVoters voters) {
    voters.startAll();
    voters.put("/k", "v");
    voters.awaitValue(1, "/k", "v");
    voters.stop(2);
    voters.stop(3);
    return voters.voter(1);
  }

  private static RaftCall append(RaftCall.Kind kind, RaftPeerId to, long term) {
    return call(
        kind,
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header(to))
            .setLeaderTerm(term)
            .build());
  }

  private static RaftRpcRequestProto.Builder header(RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(RaftPeerId.valueOf("2-leader").toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftNode.GROUP));
  }

  private static RaftCall call(RaftCall.Kind kind, MessageLite request) {
    return RaftCall.newBuilder()
        .setKind(kind)
        .setRequest(ByteString.copyFrom(request.toByteArray()))
        .build();
  }
}

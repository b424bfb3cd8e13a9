package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.kv.KvView;
import io.millrace.metadata.kv.MetadataLogListener;
import io.millrace.metadata.kv.VoterChange;
import io.millrace.metadata.kv.proto.KvDelta;
import io.millrace.metadata.kv.proto.KvResult;
import io.millrace.metadata.quorum.proto.RaftCall;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The tests run side by side, so code that one injects into Ratis checks whose voter calls it. */
@Execution(ExecutionMode.CONCURRENT)
class RatisQuorumTest {

  @TempDir Path directory;

  @Test
  void singleVoter_formsAQuorumAndKeepsItsDataAcrossARestart() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 1)) {
      // given
      RatisQuorum quorum = voters.start(1);
      voters.awaitLeader();
      voters.put("/a", "1");
      long term = quorum.status().term();

      // when
      voters.stop(1);
      voters.start(1);
      voters.awaitLeader();

      // then
      assertThat(voters.get(1, "/a")).isEqualTo("1");
      assertThat(voters.voter(1).status().term()).isGreaterThan(term);
      assertThat(quorum.isLeader()).isFalse();
      assertThat(voters.fatal).isEmpty();
    }
  }

  @Test
  void commandOfAnotherTerm_isFencedAndChangesNothing() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 1)) {
      // given
      voters.start(1);
      RatisQuorum leader = voters.voter(voters.awaitLeader());
      long revision = leader.view().revision();

      // when
      KvResult result =
          leader
              .propose(TestVoters.putCommand("/a", "1", leader.status().term() + 7, revision))
              .get(10, TimeUnit.SECONDS);

      // then
      assertThat(result.getStatus()).isEqualTo(KvResult.Status.FENCED);
      assertThat(leader.view().revision()).isEqualTo(revision);
      assertThat(leader.view().get("/a")).isNull();
    }
  }

  @Test
  void threeVoters_electReplicateAndFailOver() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given three voters with empty storage, the last of them late
      Recorder recorder = new Recorder();
      voters.start(1).subscribe(-1, recorder);
      voters.start(2);
      TestVoters.await("voter 1 to wait", () -> voters.voter(1).voterStatus().hasSelf());
      assertThat(voters.voter(1).receive(RaftCall.getDefaultInstance())).isCompletedExceptionally();
      voters.start(3);
      int first = voters.awaitLeader();
      voters.put("/a", "1");
      for (int nodeId = 1; nodeId <= 3; nodeId++) {
        voters.awaitValue(nodeId, "/a", "1");
      }
      long firstTerm = voters.voter(first).status().term();

      // when the leader is stopped
      voters.stop(first);
      int second = voters.awaitLeader();
      voters.put("/a", "2");

      // then another leads in a later term, and the first follows when it is back
      assertThat(second).isNotEqualTo(first);
      assertThat(voters.voter(second).status().term()).isGreaterThan(firstTerm);
      voters.start(first);
      voters.awaitValue(first, "/a", "2");
      TestVoters.await(
          "every voter in contact",
          () ->
              voters.voter(voters.awaitLeader()).status().voters().stream()
                  .allMatch(voter -> voter.lag() == 0 && voter.sinceContactMillis() >= 0));
      assertThat(voters.voter(second).status().voters()).hasSize(3);
      assertThat(voters.fatal).isEmpty();
      if (first != 1) {
        recorder.assertUnbroken();
      }
    }
  }

  @Test
  void stoppedLeader_staysUntilItsSuccessorHasItsVote() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given a third voter that cannot vote: the successor needs the vote of the leader that stops
      voters.startAll();
      int first = voters.awaitLeader();
      voters.put("/a", "1");
      List<String> followers =
          List.of(voters.peerId(first % 3 + 1), voters.peerId((first + 1) % 3 + 1));
      AtomicReference<String> mute = new AtomicReference<>("");
      CodeInjectionForTesting.put(
          "RaftServerImpl.requestVote",
          (local, remote, args) -> {
            String voter = String.valueOf(local);
            // The first voter that is asked, other than the old leader, never answers.
            if ((followers.contains(voter) && mute.compareAndSet("", voter))
                || voter.equals(mute.get())) {
              throw new IllegalStateException("mute");
            }
            return true;
          });
      try {
        // when
        voters.stop(first);

        // then
        List<Integer> leaders =
            IntStream.rangeClosed(1, 3)
                .filter(id -> id != first)
                .map(id -> voters.voter(id).status().leaderId())
                .boxed()
                .toList();
        assertThat(leaders).doesNotContain(first).isNotEqualTo(List.of(-1, -1));
        voters.put("/a", "2");
      } finally {
        CodeInjectionForTesting.remove("RaftServerImpl.requestVote");
      }
    }
  }

  @Test
  void followerWithAWipedDisk_comesBackAsANewIncarnationAndIsCaughtUpBySnapshot() throws Exception {
    try (TestVoters voters =
        new TestVoters(directory, 3).tuned(config -> config.withSnapshotThreshold(40))) {
      // given a leader that has taken snapshots
      voters.startAll();
      int leader = voters.awaitLeader();
      for (int i = 0; i < 120; i++) {
        voters.put("/k" + i % 10, "v" + i);
      }
      int lost = voters.awaitLeader() == 1 ? 2 : 1;
      String before = voters.voter(lost).voterStatus().getSelf().getIncarnation();

      // when
      voters.stop(lost);
      voters.wipe(lost);
      voters.start(lost);

      // then
      voters.awaitValue(lost, "/k9", "v119");
      TestVoters.await(
          "the new incarnation as a member",
          () -> {
            var status = voters.voter(voters.awaitLeader()).status();
            return status.voters().size() == 3
                && status.voters().stream().noneMatch(voter -> voter.incarnation().equals(before));
          });
      assertThat(voters.voter(lost).voterStatus().getSelf().getIncarnation()).isNotEqualTo(before);
      assertThat(leader).isPositive();
      assertThat(voters.fatal).isEmpty();
    }
  }

  @Test
  void singleVoter_growsToThreeOneByOne() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given a quorum of one, and two observers
      voters.start(1, voters.addresses().subList(0, 1));
      voters.put("/a", "1");
      voters.start(2);
      voters.start(3);

      // when
      voters.change(VoterChange.Kind.ADD, 2);
      voters.change(VoterChange.Kind.ADD, 3);

      // then all three are members with the data of the first
      for (int nodeId = 1; nodeId <= 3; nodeId++) {
        voters.awaitValue(nodeId, "/a", "1");
      }
      TestVoters.await(
          "three members", () -> voters.voter(voters.awaitLeader()).status().voters().size() == 3);
      voters.put("/b", "2");

      // when one is removed at once, then its announcement from before does not count
      TestVoters.await("voter 3 to know that it votes", voters.voter(3)::isVoter);
      String former = voters.voter(3).voterStatus().getSelf().getIncarnation();
      voters.change(VoterChange.Kind.REMOVE, 3);
      assertThat(voters.voter(voters.awaitLeader()).status().observers())
          .noneMatch(observer -> observer.incarnation().equals(former));
      assertThat(voters.fatal).isEmpty();
    }
  }

  @Test
  void newVoterThatCannotStoreTheSnapshot_isGivenUp_andCanBeAddedAtAnotherAddress()
      throws Exception {
    String install = "RaftServerImpl.installSnapshot";
    try (TestVoters voters =
        new TestVoters(directory, 2).tuned(config -> config.withSnapshotThreshold(40))) {
      // given a leader with a snapshot, and an observer with a full disk
      RatisQuorum leader = voters.start(1, voters.addresses().subList(0, 1));
      for (int i = 0; i < 120; i++) {
        voters.put("/k", "v" + i);
      }
      voters.start(2);
      TestVoters.await("the observer", () -> !leader.status().observers().isEmpty());
      String observer = voters.peerId(2);
      CodeInjectionForTesting.put(
          install,
          (local, remote, arguments) -> {
            if (observer.equals(String.valueOf(local))) {
              throw new UncheckedIOException(new IOException("no space left"));
            }
            return true;
          });

      // when
      CompletableFuture<Void> added =
          leader.changeVoters(new VoterChange(VoterChange.Kind.ADD, 2, Uuid.ZERO));

      // then
      assertThatThrownBy(() -> added.get(90, TimeUnit.SECONDS))
          .hasMessageContaining("did not copy the metadata in time");

      // when it returns repaired, with another port
      CodeInjectionForTesting.remove(install);
      voters.stop(2);
      voters.move(2);
      voters.start(2);
      int port = voters.addresses().get(1).port();
      TestVoters.await(
          "the new address",
          () -> leader.status().observers().stream().anyMatch(one -> one.port() == port));
      voters.change(VoterChange.Kind.ADD, 2);

      // then
      voters.awaitValue(2, "/k", "v119");
    } finally {
      CodeInjectionForTesting.remove(install);
    }
  }

  @Test
  void removedVoter_forgetsTheQuorumAndCanBeAddedAgain() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given
      voters.startAll();
      voters.put("/a", "1");
      int removed = voters.awaitLeader() == 3 ? 2 : 3;
      String before = voters.voter(removed).voterStatus().getSelf().getIncarnation();

      // when
      voters.change(VoterChange.Kind.REMOVE, removed);

      // then it notices
      voters.voter(removed).removed().get(30, TimeUnit.SECONDS);
      assertThat(voters.voter(removed).isVoter()).isFalse();

      // when it starts again and is added
      voters.stop(removed);
      voters.start(removed);
      voters.put("/a", "2");
      voters.change(VoterChange.Kind.ADD, removed);

      // then
      voters.awaitValue(removed, "/a", "2");
      assertThat(voters.voter(removed).voterStatus().getSelf().getIncarnation())
          .isNotEqualTo(before);
      assertThat(voters.fatal).isEmpty();
    }
  }

  @Test
  void onlyVoterWithAnotherAddress_isReachedThere() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 2)) {
      // given a voter that had another host name
      int port = voters.addresses().get(0).port();
      voters.start(1, List.of(new VoterAddress(1, "127.0.0.1", port)));
      voters.put("/a", "1");
      voters.stop(1);

      // when
      voters.start(1, voters.addresses().subList(0, 1));

      // then
      TestVoters.await(
          "the new address",
          () ->
              voters.voter(voters.awaitLeader()).status().voters().stream()
                  .allMatch(voter -> voter.host().equals("localhost")));
      voters.start(2);
      voters.change(VoterChange.Kind.ADD, 2);
      voters.awaitValue(2, "/a", "1");
    }
  }

  @Test
  void votersWithOtherAddressesInTheirConfiguration_findOneAnother() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given
      voters.startAll();
      voters.put("/a", "1");
      voters.stopAll();

      // when
      voters.moveAll();
      voters.startAll();
      voters.put("/a", "2");

      // then the log has the addresses too, so that they apply without the configuration
      TestVoters.await(
          "the new addresses in the log",
          () ->
              voters.addresses().stream()
                  .allMatch(
                      voter ->
                          RatisQuorum.rememberedVoters(voters.directory(voter.nodeId()))
                              .equals(voters.addresses())));
      voters.put("/a", "3");
      assertThat(voters.fatal).isEmpty();
    }
  }

  @Test
  void voterThatWasAddedOnline_canBeGivenAnotherAddress() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 2)) {
      // given
      List<VoterAddress> first = List.of(voters.addresses().get(0));
      voters.start(1, first);
      voters.put("/a", "1");
      voters.start(2);
      voters.change(VoterChange.Kind.ADD, 2);
      Path configured = voters.directory(1).resolve("configured-voters");
      TestVoters.await(
          "voter 1 has stored both", () -> KnownVoters.readFile(configured).size() == 2);
      voters.stopAll();

      // when
      voters.move(2);
      voters.startAll();

      // then
      voters.put("/a", "2");
      voters.awaitValue(2, "/a", "2");
      assertThat(voters.fatal).isEmpty();
    }
  }

  @Test
  void removedLeader_handsOverFirst() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given
      voters.startAll();
      voters.put("/a", "1");
      int first = voters.awaitLeader();

      // when
      voters.change(VoterChange.Kind.REMOVE, first);

      // then
      voters.voter(first).removed().get(30, TimeUnit.SECONDS);
      assertThat(voters.awaitLeader()).isNotEqualTo(first);
      voters.put("/a", "2");
      assertThat(voters.voter(voters.awaitLeader()).status().voters()).hasSize(2);
      assertThat(voters.fatal).isEmpty();
    }
  }

  @Test
  void voterThatWasRemovedWhileItWasDown_isAnObserverAfterItsStart() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given
      voters.startAll();
      voters.put("/a", "1");
      int down = voters.awaitLeader() == 1 ? 2 : 1;
      voters.stop(down);

      // when
      voters.change(VoterChange.Kind.REMOVE, down);
      RatisQuorum returned = voters.start(down);

      // then
      returned.removed().get(30, TimeUnit.SECONDS);
      assertThat(voters.fatal).isEmpty();
    }
  }

  @Test
  void allStoppedAndStartedAgain_keepEverythingAcknowledged() throws Exception {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given
      voters.startAll();
      for (int i = 0; i < 20; i++) {
        voters.put("/k" + i, "v" + i);
      }

      // when
      voters.stopAll();
      voters.startAll();
      int leader = voters.awaitLeader();

      // then
      for (int i = 0; i < 20; i++) {
        assertThat(voters.get(leader, "/k" + i)).isEqualTo("v" + i);
      }
    }
  }

  @Test
  void followers_applyEntries_whileTheLeaderKeepsWriting() {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      voters.startAll();
      RatisQuorum follower = voters.voter(voters.awaitLeader() % 3 + 1);

      long revision = voters.put("/a", "1").getRevision();

      TestVoters.await(
          "the follower to apply the entry",
          () -> {
            voters.put("/b", "1"); // so that no heartbeat is due
            return follower.view().revision() >= revision;
          });
    }
  }

  /** Checks what a follower of the log was told. */
  private static final class Recorder implements MetadataLogListener {
    private final List<Long> revisions = new CopyOnWriteArrayList<>();

    @Override
    public void onApplied(KvDelta delta) {
      revisions.add(delta.getRevision());
    }

    @Override
    public void onSnapshot(KvView view) {
      revisions.clear();
      revisions.add(view.revision());
    }

    void assertUnbroken() {
      for (int i = 1; i < revisions.size(); i++) {
        assertThat(revisions.get(i)).isEqualTo(revisions.get(i - 1) + 1);
      }
      assertThat(revisions).hasSizeGreaterThan(1);
    }
  }
}

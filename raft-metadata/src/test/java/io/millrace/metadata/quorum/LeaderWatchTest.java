package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.QuorumStatus;
import io.millrace.metadata.kv.proto.KvResult;
import io.millrace.metadata.quorum.proto.JoinAnswer;
import io.millrace.metadata.quorum.proto.JoinRequest;
import io.millrace.metadata.quorum.proto.VoterStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voter 3 watches the leader. The logged times are the delays of the tasks that it schedules. */
class LeaderWatchTest {

  private static final List<VoterAddress> VOTERS =
      List.of(
          new VoterAddress(1, "a", 1), new VoterAddress(2, "b", 2), new VoterAddress(3, "c", 3));

  private final Steps steps = new Steps();
  private final LeaderWatch watch = new LeaderWatch(3, steps, steps);

  @Test
  void deadLeader_causesOneElection_afterTheStaggerDelay() {
    // given
    steps.leader = 1;
    watch.start(steps);
    watch.observe();

    // when the port refuses again and again
    steps.gone(0);
    steps.gone(0);
    steps.runDue();
    steps.runDue();

    // then the election is delayed, so that voter 2 can go first
    assertThat(steps.log)
        .containsExactly("line to 1", "in 0", "in 0", "in 500", "in 5000", "stand for 1");
  }

  @Test
  void deadLeader_isReportedOnlyForItsTerm_andForALimitedTime() {
    steps.leader = 1;
    watch.start(steps);
    watch.observe();

    steps.gone(0);
    steps.runDue();
    assertThat(watch.deadLeaderOf(steps.term)).isEqualTo(1);
    assertThat(watch.deadLeaderOf(steps.term + 1)).isEqualTo(QuorumStatus.NO_LEADER);

    steps.runDue();
    assertThat(watch.deadLeaderOf(steps.term)).isEqualTo(QuorumStatus.NO_LEADER);
  }

  @Test
  void leaderThatWasReplacedMeanwhile_causesNoElection() {
    // given
    steps.leader = 1;
    watch.start(steps);
    watch.observe();
    steps.gone(0);
    steps.runDue();

    // when voter 2 wins before it is this one's turn
    steps.leader = 2;
    steps.term++;
    watch.observe();
    steps.runDue();

    // then voter 2 is watched instead, and a late report about voter 1 is ignored
    steps.gone(0);
    steps.runDue();
    assertThat(steps.log)
        .containsExactly(
            "line to 1", "in 0", "in 500", "in 5000", "hung up on 1", "line to 2", "in 0");
  }

  @Test
  void leaderThatWasElectedAgain_isNotDeposedBecauseOfItsFormerPort() {
    steps.leader = 1;
    watch.start(steps);
    watch.observe();

    steps.term++;
    watch.observe();
    steps.gone(0);
    steps.runDue();
    steps.runDue();

    assertThat(steps.log).containsExactly("line to 1", "hung up on 1", "line to 1", "in 0");
  }

  @Test
  void runningElection_isNotDisturbed() {
    // given
    steps.leader = 1;
    watch.start(steps);
    watch.observe();

    // when
    steps.leader = QuorumStatus.NO_LEADER;
    watch.observe();
    steps.gone(0);
    steps.runDue();

    // then
    assertThat(steps.log).containsExactly("line to 1", "in 0");
  }

  @Test
  void leaderReportedAsGone_isReplacedWithoutATimeout(@TempDir Path directory) {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      // given
      voters.startAll();
      voters.put("/a", "1");
      for (int nodeId = 1; nodeId <= 3; nodeId++) {
        voters.awaitValue(nodeId, "/a", "1");
      }
      int gone = voters.awaitLeader();
      int other = gone == 1 ? 2 : 1;

      // when the others are told that the leader is gone, although it still sends heartbeats
      TestVoters.await(
          "another leader",
          () -> {
            voters.tellGone(gone);
            int leader = voters.voter(other).status().leaderId();
            return leader > 0 && leader != gone && voters.voter(leader).isLeader();
          });

      // then
      assertThat(voters.put("/a", "2").getStatus()).isEqualTo(KvResult.Status.OK);
      assertThat(voters.fatal).isEmpty();
    }
  }

  /** A fake environment for the watch that records its calls. */
  private static final class Steps
      implements VoterDirectory, LeaderWatch.Maintenance, LeaderWatch.Raft {
    final List<String> log = new ArrayList<>();
    final List<Runnable> lines = new ArrayList<>();
    List<Runnable> due = new ArrayList<>();
    int leader = QuorumStatus.NO_LEADER;
    long term = 7;

    void gone(int line) {
      lines.get(line).run();
    }

    void runDue() {
      List<Runnable> now = due;
      due = new ArrayList<>();
      now.forEach(Runnable::run);
    }

    @Override
    public void run(Runnable task, long afterMillis) {
      log.add("in " + afterMillis);
      due.add(task);
    }

    @Override
    public Line keepLine(VoterAddress voter, Runnable gone) {
      log.add("line to " + voter.nodeId());
      lines.add(gone);
      return () -> log.add("hung up on " + voter.nodeId());
    }

    @Override
    public Link link(VoterAddress voter) {
      throw new AssertionError("the watch sends no Raft requests");
    }

    @Override
    public int leaderId() {
      return leader;
    }

    @Override
    public long term() {
      return term;
    }

    @Override
    public VoterAddress address(int node) {
      return VOTERS.get(node - 1);
    }

    @Override
    public int membersBefore(int goneLeader) {
      return 1;
    }

    @Override
    public boolean stand(int goneLeader) {
      log.add("stand for " + goneLeader);
      return true;
    }

    @Override
    public CompletableFuture<VoterStatus> probe(VoterAddress voter) {
      throw new AssertionError("unexpected request");
    }

    @Override
    public CompletableFuture<JoinAnswer> join(VoterAddress voter, JoinRequest request) {
      throw new AssertionError("unexpected request");
    }
  }
}

package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.QuorumStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Voter 1 leads and stops; the test controls the clock. */
class HandOverTest implements HandOver.Raft {

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final List<Integer> asked = new ArrayList<>();
  private final HandOver handOver = new HandOver(1, this, (task, after) -> tasks.add(task));
  private int leader = 1;
  private List<QuorumStatus.Voter> voters =
      List.of(voter(1, 9, 0), voter(2, 8, 10), voter(3, 9, 10));
  private CompletableFuture<?> transfer = new CompletableFuture<>();

  @Test
  void leader_staysUntilTheSuccessorLeads() {
    CompletableFuture<Void> ended = handOver.begin();
    run(5);
    leader = QuorumStatus.NO_LEADER; // deposed by the successor, which still needs this vote
    run(5);
    assertThat(ended).isNotDone();
    assertThat(asked).containsExactly(3); // the one with the longest log

    leader = 3;
    run(1);
    assertThat(ended).isDone();
  }

  @Test
  void failedTransfer_isTriedWithTheNextVoter() {
    CompletableFuture<Void> ended = handOver.begin();
    run(2);
    transfer.completeExceptionally(new IllegalStateException("timed out"));
    transfer = new CompletableFuture<>();
    run(2);
    assertThat(asked).containsExactly(3, 2);
    assertThat(ended).isNotDone();
  }

  @Test
  void follower_stopsAtOnce() {
    leader = 2;
    CompletableFuture<Void> ended = handOver.begin();
    run(1);
    assertThat(ended).isDone();
    assertThat(asked).isEmpty();
  }

  @Test
  void leaderThatGetsNoAnswers_stopsAtOnce() {
    voters = List.of(voter(1, 9, 0), voter(2, 8, HandOver.CONTACT_MILLIS), voter(3, 9, -1));
    CompletableFuture<Void> ended = handOver.begin();
    run(1);
    assertThat(ended).isDone();
  }

  @Test
  void withoutAnySuccessor_theWaitEnds() {
    CompletableFuture<Void> ended = handOver.begin();
    run(1);
    leader = QuorumStatus.NO_LEADER;
    run((int) (HandOver.LEADERLESS_MILLIS / HandOver.LOOK_MILLIS));
    assertThat(ended).isDone();
  }

  private void run(int steps) {
    for (int i = 0; i < steps; i++) {
      tasks.remove().run();
    }
  }

  private static QuorumStatus.Voter voter(int id, long match, long sinceContact) {
    return new QuorumStatus.Voter(id, "a", "localhost", 9093, match, 0, sinceContact);
  }

  @Override
  public int leaderId() {
    return leader;
  }

  @Override
  public List<QuorumStatus.Voter> voters() {
    return voters;
  }

  @Override
  public CompletableFuture<?> transfer(int successor, long timeoutMillis) {
    asked.add(successor);
    return transfer;
  }
}

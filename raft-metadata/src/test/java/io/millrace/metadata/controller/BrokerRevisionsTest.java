package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BrokerRevisionsTest {

  private final BrokerRevisions revisions = new BrokerRevisions();

  @Test
  void answer_waitsForTheSlowestLiveBroker() {
    revisions.report(1, 7);
    revisions.report(2, 6);
    CompletableFuture<Void> answer = revisions.reached(7, 0);

    revisions.check(List.of(1, 2), 7, 10);
    assertThat(answer).isNotDone();

    revisions.report(2, 7);
    revisions.check(List.of(1, 2), 7, 20);
    assertThat(answer).isDone();
    assertThat(revisions.isIdle()).isTrue();
  }

  @Test
  void fencedBroker_isNotWaitedFor() {
    revisions.report(1, 7);
    CompletableFuture<Void> answer = revisions.reached(7, 0);

    revisions.check(List.of(1, 2), 7, 10);
    assertThat(answer).isNotDone();

    revisions.check(List.of(1), 7, 20);
    assertThat(answer).isDone();
  }

  @Test
  void slowBroker_holdsUpOneAnswerUntilItHasCaughtUp() {
    revisions.report(1, 9);
    revisions.report(2, 6);
    CompletableFuture<Void> first = revisions.reached(7, 0);
    revisions.check(List.of(1, 2), 8, BrokerRevisions.LIMIT_NANOS - 1);
    assertThat(first).isNotDone();
    revisions.check(List.of(1, 2), 8, BrokerRevisions.LIMIT_NANOS);
    assertThat(first).isDone();

    // Still behind, but no request waits for it.
    revisions.report(2, 7);
    CompletableFuture<Void> second = revisions.reached(9, 0);
    revisions.check(List.of(1, 2), 9, 1);
    assertThat(second).isDone();

    // Caught up, then behind again: the next answer waits.
    revisions.report(2, 8);
    CompletableFuture<Void> third = revisions.reached(9, 0);
    revisions.check(List.of(1, 2), 9, 1);
    assertThat(third).isNotDone();
  }
}

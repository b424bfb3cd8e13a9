package io.millrace.server.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrent.BudgetUser;
import io.millrace.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

class TransactionBudgetTest {
  private final TransactionFixture fixture = new TransactionFixture();

  @Test
  void fullBudget_refusesANewIdOfItsLargestUser() {
    fixture.heap.add(
        BudgetUser.family("transactional id", TransactionFixture.ID), fixture.heap.limit());
    assertThat(fixture.now(fixture.init(null)).errorCode())
        .isEqualTo(ErrorCode.POLICY_VIOLATION.code());
    assertThat(fixture.isKnown()).isFalse();
  }

  @Test
  void knownId_worksOverTheBudget_andReleasesItsMemoryWhenItExpires() {
    Producer first = fixture.start();
    assertThat(fixture.heap.used()).isPositive();
    fixture.heap.add(fixture.heap.limit());
    fixture.failOver();
    assertThat(fixture.start().id()).isEqualTo(first.id());
    fixture.loop.advanceMillis(TransactionConfig.DEFAULT.idExpirationMs() + 1);
    assertThat(fixture.heap.used()).isEqualTo(fixture.heap.limit());
  }

  @Test
  void budgetThatAnotherApplicationHasFilled_admitsANewId() {
    fixture.heap.add(BudgetUser.family("transactional id", "other-1"), fixture.heap.limit());

    assertThat(fixture.now(fixture.init(null)).errorCode()).isZero();
  }

  @Test
  void failovers_neitherProlongAnIdNorBringItBack() {
    fixture.start();
    for (int half = 0; half < 2; half++) {
      assertThat(fixture.isKnown()).isTrue();
      fixture.loop.advanceMillis(TransactionConfig.DEFAULT.idExpirationMs() / 2 + 1);
      fixture.failOver();
    }

    assertThat(fixture.isKnown()).isFalse();
    assertThat(fixture.heap.used()).isZero();
  }
}

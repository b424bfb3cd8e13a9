package io.millrace.bench.growth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReceiptsTest {
  private Instant now = Instant.EPOCH;
  private final Receipts receipts = new Receipts(() -> now);

  @Test
  void producerThatHangsUntilTheEnd_hasTheLongestStall() {
    now = now.plusSeconds(2);
    receipts.acknowledge(0);
    now = now.plusSeconds(1);
    receipts.acknowledge(1);
    assertThat(receipts.longestStall()).hasSeconds(2);

    now = now.plusSeconds(600);
    receipts.endStall();
    assertThat(receipts.longestStall()).hasSeconds(600);
  }

  @Test
  void onlyAcknowledgedRecords_canBeMissing() {
    receipts.issue(4).subList(0, 2).forEach(receipts::acknowledge);
    List.of(0, 2).forEach(receipts::read);

    assertThat(receipts.missing()).isOne();
    assertThat(receipts.surplus()).isZero();
  }

  @Test
  void repeatedAndAbortedRecords_areSurplus() {
    receipts.acknowledge(0);
    receipts.abort(1);
    List.of(0, 0, 1).forEach(receipts::read);

    assertThat(receipts.surplus()).isEqualTo(2);
  }

  @Test
  void lostRecord_staysMissingAfterItsKeyIsOverwritten() {
    receipts.acknowledge(0);
    receipts.lose(0);
    receipts.settle(0);

    assertThat(receipts.missing()).isOne();
  }
}

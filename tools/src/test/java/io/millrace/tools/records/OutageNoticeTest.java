package io.millrace.tools.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OutageNoticeTest {

  private final AtomicLong now = new AtomicLong();
  private final StringWriter printed = new StringWriter();
  private CompletableFuture<Void> answer = new CompletableFuture<>();
  private final OutageNotice notice =
      new OutageNotice(() -> answer, new PrintWriter(printed, true), now::get);

  @Test
  void answeringCluster_isNotMentioned() {
    answer.complete(null);
    wait(10);

    assertThat(printed.toString()).isEmpty();
  }

  @Test
  void outage_isReportedOnce_andSoIsItsEnd() {
    wait(10);
    assertThat(printed.toString())
        .isEqualToIgnoringNewLines(
            "millrace: no answer from the cluster; still trying, Ctrl-C stops");

    answer.completeExceptionally(new IllegalStateException("no broker"));
    answer = CompletableFuture.completedFuture(null);
    wait(3);

    assertThat(printed.toString().lines())
        .hasSize(2)
        .last()
        .isEqualTo("millrace: the cluster is responding again");
  }

  @Test
  void failedRequest_isReportedWithItsReason() {
    answer.completeExceptionally(new IllegalStateException("topic orders does not exist"));
    wait(3);

    assertThat(printed.toString()).startsWith("millrace: topic orders does not exist; still");
  }

  private void wait(int steps) {
    for (int i = 0; i < steps; i++) {
      now.addAndGet(OutageNotice.PATIENCE_NANOS);
      notice.idle();
    }
  }
}

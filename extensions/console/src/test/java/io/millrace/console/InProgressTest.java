package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class InProgressTest {
  @Test
  void ownerAtTheLimit_isRefusedAloneUntilItsWorkEnds() {
    InProgress<String> logins = new InProgress<>(1, "logins");
    CompletableFuture<String> slow = new CompletableFuture<>();
    Supplier<CompletableFuture<String>> quick = () -> CompletableFuture.completedFuture("done");
    logins.run("a", () -> slow);

    assertThatThrownBy(logins.run("a", quick)::join).hasMessageContaining("At most 1 logins");
    assertThat(logins.run("b", quick)).isCompletedWithValue("done");

    slow.completeExceptionally(new IllegalStateException());
    assertThat(logins.run("a", quick)).isCompletedWithValue("done");
  }
}

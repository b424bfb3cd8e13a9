package io.millrace.client.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrefetchTest {

  @ParameterizedTest
  @CsvSource({
    "1, 15, 1, 0",
    "1, 40, 1, 40",
    "1, 1000, 1, 500",
    "1, 1000, 1000, 20",
    "8, 1000, 1000, 160",
    "1, 1000, 21000, 0",
    "1000, 1000, 150000, 0"
  })
  void spareMessages_areWorkForTwentyMilliseconds(
      int concurrency, int handled, int micros, int spare) {
    Prefetch prefetch = new Prefetch(concurrency);

    handle(prefetch, handled, micros);

    assertThat(prefetch.messages()).isEqualTo(spare);
  }

  @Test
  void afterASlowMessage_theNumberGrowsFromZero() {
    Prefetch prefetch = new Prefetch(1);
    handle(prefetch, 1000, 1);

    handle(prefetch, 1, 60_000_000);
    assertThat(prefetch.messages()).isZero();

    handle(prefetch, 20, 1);
    assertThat(prefetch.messages()).isEqualTo(20);
  }

  private static void handle(Prefetch prefetch, int count, int micros) {
    for (int i = 0; i < count; i++) {
      prefetch.handled(TimeUnit.MICROSECONDS.toNanos(micros));
    }
  }
}

package io.millrace.client.consumer;

import static io.millrace.client.consumer.GroupHarness.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Consumer;
import io.millrace.client.OffsetAndMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a close commits while the application works on offsets 10 to 19 of four partitions. */
@Timeout(60)
class LastPollTest {
  private final GroupHarness harness = new GroupHarness(4, 7);
  private final Consumer<String, String> consumer = harness.alone().consumer();

  @BeforeEach
  void poll() {
    harness.brokers.produce(40);
    for (int i = 0; i < 100; i++) {
      harness.loop.advanceNanos(GroupHarness.SECOND / 100);
    }
    assertThat(consumer.poll(Duration.ZERO).count()).isEqualTo(40);
  }

  @Test
  void interruptedClose_afterAPartialCommit_leavesOutTheRest() {
    consumer.commitSync(Map.of(partition(0), new OffsetAndMetadata(13)));
    consumer.commitSync(Map.of(partition(1), new OffsetAndMetadata(20)));

    Thread.currentThread().interrupt();
    try {
      consumer.close();
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(positionsOfTheNextReader()).containsExactly(13L, 20L, 10L, 10L);
  }

  @Test
  void closeFromAnotherThread_afterAPartialCommit_leavesOutTheRest() {
    consumer.commitSync(Map.of(partition(0), new OffsetAndMetadata(13)));

    CompletableFuture.runAsync(consumer::close, task -> new Thread(task).start()).join();

    assertThat(positionsOfTheNextReader()).containsExactly(13L, 10L, 10L, 10L);
  }

  private List<Long> positionsOfTheNextReader() {
    var partitions = IntStream.range(0, 4).mapToObj(GroupHarness::partition).toList();
    var next = harness.member(builder -> builder).consumer();
    next.assign(partitions);
    return partitions.stream().map(next::position).toList();
  }
}

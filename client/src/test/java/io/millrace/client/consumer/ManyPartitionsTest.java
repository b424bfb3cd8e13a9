package io.millrace.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.TopicPartition;
import io.millrace.protocol.message.FetchRequest;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A consumer's work must not grow with the square of its partitions. */
class ManyPartitionsTest {
  @Test
  void positionsThatAreFoundTogether_shareTheFirstFetch() {
    GroupHarness harness = new GroupHarness(100, 7);
    List<TopicPartition> all = IntStream.range(0, 100).mapToObj(GroupHarness::partition).toList();
    var consumer = harness.member(builder -> builder).consumer();

    consumer.assign(all);
    harness.loop.advanceMillis(1_000);

    assertThat(harness.brokers.seen)
        .filteredOn(FetchRequest.class::isInstance)
        .map(request -> ((FetchRequest) request).topics().get(0).partitions().size())
        .startsWith(all.size());
  }

  @Test
  void partitionsOfSimilarTopics_needFewProbesInTheTableOfAnImmutableSet() {
    int count = 20_000;
    BitSet taken = new BitSet();
    long probes = 0;
    for (int i = 0; i < count; i++) {
      int home = Math.floorMod(new TopicPartition("t" + i / 1000, i % 1000).hashCode(), 2 * count);
      int slot = taken.nextClearBit(home);
      taken.set(slot);
      probes += slot - home + 1;
    }

    assertThat(probes).isLessThan(5L * count);
  }
}

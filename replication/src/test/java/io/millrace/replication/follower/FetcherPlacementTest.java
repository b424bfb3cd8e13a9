package io.millrace.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.Uuid;
import io.millrace.replication.follower.FetchTarget.Purpose;
import io.millrace.replication.follower.FetcherPlacement.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FetcherPlacementTest {
  private static final int MIB = 1 << 20;
  private static final Uuid BUSY = new Uuid(1, 1);
  private static final Uuid QUIET = new Uuid(1, 2);

  private FetcherPlacement placement = new FetcherPlacement(Long.MAX_VALUE);

  @Test
  void topicsThatArriveInTurns_areEachSpreadOverAllFetchers() {
    List<Integer> ofBusy = new ArrayList<>();
    for (int partition = 0; partition < 4; partition++) {
      ofBusy.addAll(add(2, BUSY, 1, MIB));
      add(2, QUIET, 1, MIB);
    }

    assertThat(ofBusy).containsExactlyInAnyOrder(0, 1, 2, 3);
  }

  @Test
  void topicsWithOnePartition_getDifferentFetchers() {
    assertThat(add(2, BUSY, 1, MIB)).containsExactly(0);
    assertThat(add(2, QUIET, 1, MIB)).containsExactly(1);
  }

  @Test
  void largeBatches_getOnlyTheFetchersThatFit() {
    placement = new FetcherPlacement(22 * MIB);

    assertThat(add(2, QUIET, 4, MIB)).containsExactly(0, 1, 2, 3);
    assertThat(add(2, BUSY, 4, 10 * MIB)).containsExactly(0, 1, 0, 1);
    assertThat(add(3, QUIET, 2, MIB)).as("every leader has a fetcher").containsExactly(0, 0);
  }

  @Test
  void fetcherThatEnds_returnsItsMemory() {
    placement = new FetcherPlacement(3 * MIB);
    assertThat(add(2, BUSY, 5, 100)).containsExactly(0, 1, 2, 0, 1);

    assertThat(placement.remove(new Slot(2, Purpose.FOLLOW, 1), BUSY)).isFalse();
    assertThat(placement.remove(new Slot(2, Purpose.FOLLOW, 1), BUSY)).isTrue();
    assertThat(placement.remove(new Slot(2, Purpose.FOLLOW, 2), BUSY)).isTrue();

    assertThat(add(3, BUSY, 3, 100)).containsExactly(0, 1, 0);
  }

  @Test
  void atTheLimitOfFetchers_furtherLeadersGetOne() {
    for (int leader = 0; leader < FetcherPlacement.MAX_FETCHERS / 4; leader++) {
      assertThat(add(leader, BUSY, 4, MIB)).containsExactly(0, 1, 2, 3);
    }

    assertThat(add(1000, BUSY, 2, MIB)).containsExactly(0, 0);
  }

  /** Returns which of four fetchers get the partitions. */
  private List<Integer> add(int leader, Uuid topic, int partitions, int batchBytes) {
    return IntStream.range(0, partitions)
        .mapToObj(each -> placement.add(leader, Purpose.FOLLOW, 4, topic, batchBytes).index())
        .toList();
  }
}

package io.millrace.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.cluster.TopicView.PartitionView;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicViewTest {

  /** Otherwise keys would return to their former partitions. */
  @Test
  void staleMetadata_doesNotRemovePartitions() {
    assertThat(topic(1, 2).mergedOver(topic(1, 4)).partitionCount()).isEqualTo(4);
  }

  @Test
  void topicThatIsCreatedAgain_canHaveFewerPartitions() {
    assertThat(topic(2, 2).mergedOver(topic(1, 4)).partitionCount()).isEqualTo(2);
  }

  private static TopicView topic(long id, int partitions) {
    List<Integer> one = List.of(1);
    return new TopicView(
        "orders",
        new Uuid(1, id),
        false,
        ErrorCode.NONE,
        IntStream.range(0, partitions)
            .mapToObj(index -> new PartitionView(index, ErrorCode.NONE, 1, 0, one, one, List.of()))
            .toList());
  }
}

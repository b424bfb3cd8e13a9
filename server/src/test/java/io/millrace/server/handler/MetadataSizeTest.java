package io.millrace.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrent.HeapBudget;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ConfigsImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.TopicsImage;
import io.millrace.metadata.request.AlterConfigs;
import io.millrace.metadata.request.CreateTopics;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataSizeTest {
  private static final ConfigResource GROUP = ConfigResource.group("g");
  private static final MetadataImage IMAGE =
      new MetadataImage(
          1,
          1,
          ClusterImage.EMPTY,
          TopicsImage.EMPTY,
          ConfigsImage.EMPTY.with(GROUP, "key", "1"),
          0);

  private static AlterConfigs set(String value) {
    var change = new AlterConfigs.Change("key", AlterConfigs.Operation.SET, value);
    return new AlterConfigs(
        List.of(new AlterConfigs.ResourceChange(GROUP, List.of(change), false)), false);
  }

  private static long topic(String name) {
    return MetadataSize.growth(
        new CreateTopics(List.of(new CreateTopics.NewTopic(name, 100, 1)), false), IMAGE);
  }

  @Test
  void newConfig_reservesWhatIsMeasuredLater() {
    assertThat(MetadataSize.growth(set("1"), MetadataImage.EMPTY))
        .isPositive()
        .isEqualTo(MetadataSize.of(IMAGE));
  }

  @Test
  void refusedTopic_isToldHowManyPartitionsFit() {
    var request = new CreateTopics(List.of(new CreateTopics.NewTopic("t", 1_000, 1)), false);
    var budget = new HeapBudget("metadata", topic("t"));

    assertThat(
            BudgetedMetadata.refusal(
                budget,
                MetadataSize.growth(request, IMAGE),
                MetadataSize.addedPartitions(request, IMAGE)))
        .contains("room for about 100 more partitions", "adds 1000", "MILLRACE_HEAP");
  }

  @Test
  void changedNumber_needsNoRoom() {
    assertThat(MetadataSize.growth(set("604800000"), IMAGE)).isZero();
  }

  @Test
  void onlyTheTopicsOfClients_needRoom() {
    assertThat(topic("orders")).isGreaterThan(600_000);
    assertThat(topic("__consumer_offsets")).isZero();
  }
}

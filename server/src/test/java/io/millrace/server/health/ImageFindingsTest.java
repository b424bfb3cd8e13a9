package io.millrace.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.BrokerStorage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.record.ImageReplay;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.record.MetadataRecord.BrokerRecord;
import io.millrace.metadata.record.MetadataRecord.BrokerStateRecord;
import io.millrace.metadata.record.MetadataRecord.BrokerStorageRecord;
import io.millrace.metadata.record.MetadataRecord.PartitionRecord;
import io.millrace.metadata.record.MetadataRecord.TopicRecord;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ImageFindingsTest {
  private static final Uuid TOPIC = new Uuid(1, 2);
  private static final Map<Uuid, List<Integer>> OFFLINE = Map.of(TOPIC, List.of(0));
  private static final PartitionImage LEADERLESS =
      new PartitionImage(0, List.of(1), List.of(1), PartitionImage.NO_LEADER, 1, 1);

  @Test
  void lostPartition_isReported() {
    assertThat(checks(LEADERLESS.asLost(List.of(1)), BrokerStorage.WELL))
        .contains("partition-lost");
    assertThat(checks(LEADERLESS, BrokerStorage.WELL)).doesNotContain("partition-lost");
  }

  @Test
  void acceptingTheLossOfAnOfflineReplica_isOfferedOnlyIfItsDiskWorks() {
    assertThat(checks(LEADERLESS, new BrokerStorage(true, 0, OFFLINE)))
        .contains("last-copy-unreadable");
    assertThat(checks(LEADERLESS, new BrokerStorage(true, 1, OFFLINE)))
        .doesNotContain("last-copy-unreadable");
  }

  private static List<String> checks(PartitionImage state, BrokerStorage storage) {
    var endpoints = List.of(new Endpoint("P", "h", 1, "PLAINTEXT"));
    ImageReplay replay = ImageReplay.after(MetadataImage.EMPTY);
    Stream.of(
            new BrokerRecord(1, new Uuid(1, 1), new Uuid(7, 1), null, endpoints),
            new BrokerStateRecord(1, false, false),
            new BrokerStorageRecord(1, storage),
            new TopicRecord(TOPIC, "orders"),
            new PartitionRecord(TOPIC, state))
        .forEach(record -> replay.apply(MetadataChange.put(record), 1));
    MetadataImage image = replay.finish(1, 1).image();
    return new ImageFindings(1, Map.of())
        .of(image).stream().map(finding -> finding.kind().check()).toList();
  }
}

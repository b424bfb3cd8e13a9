package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.partition.PartitionMetadata;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OutdatedLogTest {
  @Test
  void newLogThatIsMarkedOutdated_keepsItsIdAfterAPowerCut() throws IOException {
    LogFixture fixture = new LogFixture();
    List<TopicPartitionId> ids =
        IntStream.range(0, 20)
            .mapToObj(i -> new TopicPartitionId(new Uuid(7, 7), "new", i))
            .toList();
    ids.forEach(id -> fixture.manager.getOrCreate(id, fixture.config).markOutdated("restored"));
    fixture.run();
    fixture.disk.syncDirectory("");

    fixture.crashAndReopen();

    for (TopicPartitionId id : ids) {
      assertThat(PartitionMetadata.read(fixture.disk, id.directoryName())).isEqualTo(id);
    }
  }
}

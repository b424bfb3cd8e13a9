package io.millrace.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.TopicPartitionId;
import io.millrace.log.simulated.SimulatedStorage;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalTest {
  @Test
  void openWithoutOtherThreads_replaysTheCreationOfALog() throws IOException {
    SimulatedStorage disk = new SimulatedStorage("disk");
    try (JournalFile file = new JournalFile(disk, "journal.0")) {
      file.reset(1);
      ByteBuffer frame = JournalFile.begin(JournalFile.newFrame());
      JournalEntry.creation("orders-3").write(frame);
      file.append(frame.putLong(1).putLong(2));
    }
    List<TopicPartitionId> created = new ArrayList<>();

    try (Journal journal = new Journal(disk, 1 << 20, work -> {})) {
      assertThat(journal.open(false, created::add).failures()).isEmpty();
    }

    assertThat(created).containsExactly(new TopicPartitionId(new Uuid(1, 2), "orders", 3));
  }
}

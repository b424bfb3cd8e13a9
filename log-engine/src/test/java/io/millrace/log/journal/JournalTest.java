package io.millrace.log.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.millrace.log.TopicPartitionId;
import io.millrace.log.simulated.SimulatedStorage;
import io.millrace.log.storage.DiskWork;
import io.millrace.log.storage.FileLogStorage;
import io.millrace.log.storage.ParallelWork;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JournalTest {
  @Test
  void openWithoutOtherThreads_replaysTheCreationOfALog() throws IOException {
    SimulatedStorage disk = new SimulatedStorage("disk");
    try (JournalFile file = new JournalFile(disk, "journal.0")) {
      file.reset(1, true);
      ByteBuffer frame = JournalFile.begin(JournalFile.newFrame());
      JournalEntry.creation("orders-3").write(frame);
      file.append(frame.putLong(1).putLong(2));
    }
    List<TopicPartitionId> created = new ArrayList<>();

    try (Journal journal = new Journal(disk, 1 << 20, work -> {})) {
      assertThat(journal.open(false, created::add, new ParallelWork(List.of())).failures())
          .isEmpty();
    }

    assertThat(created).containsExactly(new TopicPartitionId(new Uuid(1, 2), "orders", 3));
  }

  @ParameterizedTest
  @CsvSource({
    "1, 8, false",
    "8, 8, false",
    "16, 16, false",
    "16, 16, true",
    "100, 32, false",
    "200, 50, false"
  })
  void fileWithFewerLogs_isEmptiedEarlier_whetherCompressedOrNot(
      int logs, double mebibytes, boolean compress, @TempDir Path directory) throws IOException {
    List<DiskWork> emptyings = new ArrayList<>();
    int writes = 0;

    try (Journal journal = new Journal(FileLogStorage.at(directory), 256 << 20, emptyings::add)) {
      journal.open(false, id -> {}, new ParallelWork(List.of()));
      for (; emptyings.isEmpty(); writes++) {
        var entry = new JournalEntry("orders-" + writes % logs, 0, 0, Journal.MAX_ENTRY_BYTES);
        assertThat(journal.tryAdd(new Zeros(entry))).isTrue();
        journal.commit(compress);
      }
    }

    assertThat((double) writes * Journal.MAX_ENTRY_BYTES / (1 << 20))
        .isCloseTo(mebibytes, withinPercentage(5));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyCompressedCommits_pauseUntilTheOtherFileIsEmptied(boolean compress) throws IOException {
    List<DiskWork> emptyings = new ArrayList<>();
    var write = new Zeros(new JournalEntry("orders-0", 0, 0, Journal.MAX_ENTRY_BYTES));

    try (Journal journal = new Journal(new SimulatedStorage("disk"), 4 << 20, emptyings::add)) {
      journal.open(false, id -> {}, new ParallelWork(List.of()));
      while (emptyings.isEmpty()) {
        assertThat(journal.outrunsEmptying()).isFalse();
        assertThat(journal.tryAdd(write)).isTrue();
        journal.commit(compress);
      }
      for (int i = 0; i < 8; i++) {
        assertThat(journal.tryAdd(write)).isTrue();
        journal.commit(compress);
      }
      assertThat(journal.outrunsEmptying()).isEqualTo(compress);

      emptyings.getFirst().run();

      assertThat(journal.outrunsEmptying()).isFalse();
    }
  }

  private record Zeros(JournalEntry entry) implements Journal.Write {
    @Override
    public boolean copyTo(ByteBuffer frame) {
      frame.put(new byte[entry.size()]);
      return true;
    }

    @Override
    public void flush() {}
  }
}

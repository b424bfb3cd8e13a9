package io.millrace.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.simulated.SimulatedStorage;
import io.millrace.log.storage.DiskWork;
import io.millrace.log.storage.ParallelWork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JournalOffTest {
  @Test
  void commit_startsNoBackgroundWork() throws IOException {
    List<DiskWork> background = new ArrayList<>();
    try (Journal journal = new Journal(new SimulatedStorage("disk"), 0, background::add)) {
      journal.open(true, id -> {}, new ParallelWork(List.of()));

      journal.commit(false);

      assertThat(background).isEmpty();
    }
  }
}

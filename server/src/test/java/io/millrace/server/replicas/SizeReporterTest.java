package io.millrace.server.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.DirectoryStatus;
import io.millrace.log.DiskSpace;
import io.millrace.metadata.placement.DiskUse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizeReporterTest {

  @ParameterizedTest
  @CsvSource({
    "1000, 1000, 0, 900", // a new disk
    "1000, 300, 700, 200",
    "1000, 50, 950, -50",
    "1000, 50, 10, 20", // other files fill most of it
  })
  void room_leavesATenthOfTheDiskFree_orAsMuchAsTheLogsUse(
      long total, long usable, long inLogs, long room) {
    assertThat(SizeReporter.room(total, usable, inLogs)).isEqualTo(room);
  }

  @Test
  void use_countsEachFileSystemOnce_andNeitherReservesNorOfflineDisks() {
    DirectoryStatus erasing = directory("b", 300, "");
    erasing.space().addErasing(40);

    assertThat(
            SizeReporter.use(
                List.of(
                    directory("a", 500, ""),
                    directory("a", 500, ""),
                    erasing,
                    directory("c", 900, "failed"))))
        .isEqualTo(new DiskUse(40, 600));
    assertThat(SizeReporter.use(List.of(directory("a", -1, "")))).isNull();
  }

  @Test
  void room_ignoresAFullDiskThatGetsNoReplicas_andEndsWhereMovesPause() {
    assertThat(SizeReporter.room(List.of(directory("a", 120, ""), directory("b", 900, ""))))
        .isEqualTo(750);
  }

  private static DirectoryStatus directory(String fileSystem, long usable, String offlineReason) {
    DiskSpace space = new DiskSpace("data", fileSystem);
    space.measured(100, 1_000, usable, 0, 0);
    return new DirectoryStatus(
        "data", offlineReason, false, 1_000, usable, -1, List.of(), List.of(), space);
  }
}

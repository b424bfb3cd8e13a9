package io.millrace.client.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.LogDirectory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskReportTest {

  private static final long GIB = 1L << 30;

  private static LogDirectory directory(String path, boolean failed, long total, long usable) {
    return new LogDirectory(path, failed, total, usable, 40, Map.of());
  }

  private static DiskReport report(LogDirectory... directories) {
    return new DiskReport(Map.of(1, List.of(directories)));
  }

  @Test
  void onlineDisks_areOk_regardlessOfFreeSpace() {
    DiskReport report = report(directory("/a", false, GIB, 0));

    assertThat(report.allWell()).isTrue();
    assertThat(report.of(1)).isEqualTo("ok");
    assertThat(report.of(2)).isEqualTo("unknown");
    assertThat(report.advice()).isEmpty();
  }

  @Test
  void fullDisk_isDistinguishedFromAFailedOne_withAdvice() {
    DiskReport report =
        report(
            directory("/a", true, GIB, 1 << 20),
            directory("/b", true, GIB, GIB / 2),
            directory("/c", false, GIB, GIB / 2));

    assertThat(report.allWell()).isFalse();
    assertThat(report.of(1)).isEqualTo("1 of 3 full, 1 of 3 failed");
    assertThat(report.advice())
        .satisfiesExactly(
            full ->
                assertThat(full)
                    .isEqualTo(
                        "Broker 1: /a is full (1.0 MiB of 1.0 GiB left). Free 50 MiB more; the"
                            + " broker then uses it again"),
            failed -> assertThat(failed).startsWith("Broker 1: /b has failed; see the node's log"));
    assertThat(report.paths(1, false)).containsExactly("/a", "/b");
    assertThat(report.paths(1, true)).containsExactly("/a");
  }

  @Test
  void scrubProgress_isTheMinimumOfTheOnlineDirectories() {
    DiskReport report =
        report(
            new LogDirectory("/a", false, GIB, GIB, 70, Map.of()),
            directory("/b", false, GIB, GIB),
            new LogDirectory("/c", true, GIB, GIB, -1, Map.of()));

    assertThat(report.scrubPercent(1)).isEqualTo(40);
    assertThat(report.scrubPercent(2)).isEqualTo(-1);
  }

  @Test
  void diskOfUnknownSize_isNotReportedAsFull() {
    assertThat(report(directory("/a", true, -1, -1)).of(1)).isEqualTo("1 of 1 failed");
  }

  @Test
  void bytes_areReadable() {
    assertThat(ByteText.of(0)).isEqualTo("0 B");
    assertThat(ByteText.of(1023)).isEqualTo("1023 B");
    assertThat(ByteText.of(64L << 20)).isEqualTo("64 MiB");
    assertThat(ByteText.of(3 * GIB / 2)).isEqualTo("1.5 GiB");
  }
}

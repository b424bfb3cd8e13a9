package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.storage.FileLogStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LargeFileDeletionTest {

  private static final int MIB = 1 << 20;

  /** A log whose first segment has 14 records and a little more than 13 MiB. */
  private static LogFixture withLargeSegment(int deleteDelayMs) {
    LogFixture fixture =
        LogFixture.withoutJournal(
            "segment.bytes", "14500000", "file.delete.delay.ms", String.valueOf(deleteDelayMs));
    for (int i = 0; i < 15; i++) {
      fixture.append("x".repeat(1_000_000));
    }
    fixture.log.setHighWatermark(15);
    fixture.run();
    return fixture;
  }

  /** Runs the loops, and returns the bytes that each task freed, if that is at least 1 MiB. */
  private static List<Long> freedByEachTask(LogFixture fixture) {
    List<Long> freed = new ArrayList<>();
    long before = fixture.disk.usedBytes();
    while (fixture.appendLoop.runOne() || fixture.flushLoop.runOne()) {
      long after = fixture.disk.usedBytes();
      if (before - after >= MIB) {
        freed.add(before - after);
      }
      before = after;
    }
    return freed;
  }

  private static void expireFirstSegment(LogFixture fixture) {
    fixture.log.advanceLogStart(14);
    fixture.run();
    fixture.clock.advanceMillis(1_000);
  }

  @Test
  void oldSegment_isFreedInSteps() throws IOException {
    LogFixture fixture = withLargeSegment(1_000);

    expireFirstSegment(fixture);

    assertThat(freedByEachTask(fixture)).hasSize(4).allMatch(bytes -> bytes < 5 * MIB);
    assertThat(fixture.disk.list("orders-3"))
        .noneMatch(name -> name.endsWith(SegmentFiles.DELETED));
    assertThat(fixture.values()).hasSize(1);
  }

  @Test
  void deletedLog_isFreedInSteps() throws IOException {
    LogFixture fixture = withLargeSegment(0);

    fixture.manager.delete(LogFixture.ID);

    assertThat(freedByEachTask(fixture)).hasSize(4).allMatch(bytes -> bytes < 6 * MIB);
    assertThat(fixture.disk.list("")).noneMatch(name -> name.endsWith("-delete"));
  }

  @Test
  void nearlyFullDisk_getsTheSpaceAtOnce() {
    LogFixture fixture = withLargeSegment(1_000);
    fixture.disk.limitBytes(fixture.disk.usedBytes() + MIB);

    expireFirstSegment(fixture);

    assertThat(freedByEachTask(fixture)).singleElement().matches(bytes -> bytes > 13 * MIB);
  }

  @Test
  void fileWithASecondName_isNotTruncated() {
    LogFixture fixture = withLargeSegment(1_000);
    fixture.disk.pretendHardLinks();

    expireFirstSegment(fixture);

    assertThat(freedByEachTask(fixture)).singleElement().matches(bytes -> bytes > 13 * MIB);
  }

  @Test
  void realFiles_tellWhetherTheyHaveASecondName(@TempDir Path root) throws IOException {
    FileLogStorage storage = FileLogStorage.at(root);
    Path segment = Files.createFile(root.resolve("segment"));
    Files.createSymbolicLink(root.resolve("link"), segment);
    assertThat(storage.isOnlyName("segment")).isTrue();
    assertThat(storage.isOnlyName("link")).isFalse();

    Files.createLink(root.resolve("backup"), segment);

    assertThat(storage.isOnlyName("segment")).isFalse();
  }
}

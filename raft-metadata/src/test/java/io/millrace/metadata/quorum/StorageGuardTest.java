package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages a log that Ratis wrote, and starts from it. */
@Tag("thorough")
class StorageGuardTest {

  private static final int PUTS = 10;

  @TempDir Path directory;

  private TestVoters voters;

  @BeforeEach
  void writeALog() {
    voters = new TestVoters(directory, 1);
    voters.start(1);
    for (int i = 0; i < PUTS; i++) {
      voters.put("/k" + i, "v");
    }
  }

  @AfterEach
  void stop() {
    voters.close();
  }

  @Test
  void tornTail_isCutAndCopiedAndTheRestServed() throws Exception {
    // given the last record half written, as a power cut leaves it inside a preallocated file
    stopForgettingApplied();
    Path segment = openSegment();
    long end = endOfData(segment);
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(end - 20);
      file.write(new byte[20]);
      file.setLength(end + 100_000);
    }

    // when
    voters.start(1);
    voters.awaitLeader();

    // then
    assertThat(voters.get(1, "/k" + (PUTS - 2))).isEqualTo("v");
    assertThat(voters.get(1, "/k" + (PUTS - 1))).isNull();
    try (Stream<Path> saved = Files.list(voters.directory(1).resolve("saved"))) {
      assertThat(saved).singleElement().asString().endsWith(".torn");
    }
    voters.put("/k" + (PUTS - 1), "again");
  }

  @Test
  void damageFarFromTheEnd_refusesToStartAndNamesTheFile() throws Exception {
    // given a byte flipped near the beginning, more than a flush group of good records before the
    // end
    for (int i = 0; i < StorageGuard.FLUSH_GROUP; i++) {
      voters.put("/more" + i, "v");
    }
    stopForgettingApplied();
    Path segment = openSegment();
    flip(segment, 200);

    // when, then
    assertRefused(segment.getFileName().toString());
  }

  @Test
  void damageBelowWhatWasApplied_refusesToStartEvenNearTheEnd() throws Exception {
    voters.stop(1);
    Path segment = openSegment();
    flip(segment, endOfData(segment) - 10);

    assertRefused("had been applied");
  }

  @Test
  void missingSegment_refusesToStartInsteadOfStartingEmpty() throws Exception {
    voters.stop(1);
    Files.delete(openSegment());

    assertRefused("files are missing");
  }

  @Test
  void emptyOrMissingTermAndVote_countsAsADamagedLog() throws Exception {
    voters.stop(1);
    Path file = voters.log(1).resolve("raft-meta");

    Files.writeString(file, "");
    assertRefused("the term and the vote");
    Files.delete(file);
    assertRefused("the term and the vote");
  }

  @Test
  void emptyVoterFile_refusesToStartAndSaysWhatToDo() throws Exception {
    voters.stop(1);
    Files.writeString(voters.directory(1).resolve("voter"), "");

    assertRefused("is damaged: it does not identify a voter. If the quorum has other voters, move");
  }

  @Test
  void damagedLogWithOtherVoters_isMovedAwayAndCopiedFromThem() throws Exception {
    try (TestVoters three = new TestVoters(directory.resolve("three"), 3)) {
      three.startAll();
      three.put("/a", "1");
      three.awaitValue(3, "/a", "1");
      three.stop(3);
      String before = Files.readString(three.directory(3).resolve("voter"));
      try (Stream<Path> files = Files.list(three.log(3))) {
        for (Path segment : files.filter(file -> file.toString().contains("log_")).toList()) {
          Files.delete(segment);
        }
      }

      three.start(3);

      three.awaitValue(3, "/a", "1");
      assertThat(before).doesNotContain(three.voter(3).voterStatus().getSelf().getIncarnation());
    }
  }

  @Test
  void damagedNewestSnapshot_isReplacedByTheOneBeforeAndTheLog() throws Exception {
    voters.stop(1);
    voters.tuned(config -> config.withSnapshotThreshold(40)).start(1);
    for (int i = 0; snapshots().size() < 2; i++) {
      voters.put("/more" + i % 100, "v" + i);
    }
    voters.put("/last", "v");
    voters.stop(1);
    List<Path> snapshots = snapshots();
    Path newest = snapshots.get(snapshots.size() - 1);
    flip(newest, Files.size(newest) / 2);

    voters.start(1);
    voters.awaitLeader();

    assertThat(voters.get(1, "/last")).isEqualTo("v");
    assertThat(voters.get(1, "/k0")).isEqualTo("v");
    assertThat(newest).doesNotExist();
    assertThat(voters.directory(1).resolve("saved").resolve(newest.getFileName())).exists();
  }

  @Test
  void damagedSnapshotThatTheLogCannotReplace_refusesToStart() throws Exception {
    Path group = directory.resolve("group");
    Path snapshot = Files.createDirectories(group.resolve("sm")).resolve("snapshot.1_70");
    Files.writeString(snapshot, "damaged");
    Files.writeString(group.resolve("sm/snapshot.1_70.md5"), "0".repeat(32) + " *snapshot.1_70\n");
    Files.createDirectories(group.resolve("current"));
    Files.createFile(group.resolve("current/log_60-90"));

    assertThatThrownBy(
            () -> new StorageGuard(group, directory.resolve("saved")).check(7, List.of()))
        .isInstanceOf(QuorumStartException.class)
        .hasMessageContaining("snapshot.1_70 is damaged");
    assertThat(snapshot).exists();
  }

  @Test
  void snapshotThatACrashInterrupted_isDeleted() throws Exception {
    voters.stop(1);
    Path unfinished =
        Files.writeString(voters.log(1).resolveSibling("sm/snapshot.1_50.writing"), "half");

    voters.start(1);
    voters.awaitLeader();

    assertThat(unfinished).doesNotExist();
  }

  /** The finished snapshots, oldest first. */
  private List<Path> snapshots() throws IOException {
    try (Stream<Path> files = Files.list(voters.log(1).resolveSibling("sm"))) {
      return files
          .filter(file -> file.toString().endsWith(".md5"))
          .map(file -> Path.of(file.toString().replace(".md5", "")))
          .sorted(Comparator.comparingLong(file -> indexOf(file)))
          .toList();
    }
  }

  private static long indexOf(Path snapshot) {
    return Long.parseLong(snapshot.getFileName().toString().split("_")[1]);
  }

  @Test
  void snapshotsHalfReplaced_areRestored() throws Exception {
    // given Ratis was killed after it had moved its snapshots away and before it moved others in
    Path group = directory.resolve("group");
    Path replaced = Files.createDirectories(group.resolve("sm.tmp20260102-030405"));
    Files.createFile(replaced.resolve("snapshot.1_7"));
    Path current = Files.createDirectories(group.resolve("current"));
    Files.writeString(current.resolve("raft-meta"), "term=1\nvotedFor=\n");

    // when
    new StorageGuard(group, directory.resolve("saved")).check(7, List.of());

    // then
    assertThat(group.resolve("sm/snapshot.1_7")).exists();
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(
            () ->
                new RatisQuorum(
                        QuorumConfig.of(1, voters.directory(1), voters.addresses()),
                        voters,
                        (what, cause) -> {})
                    .start()
                    .get(10, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOf(QuorumStartException.class)
        .hasMessageContaining(reason);
  }

  /** Simulates kill -9 before the applied index was stored. */
  private void stopForgettingApplied() throws IOException {
    voters.stop(1);
    Files.delete(voters.directory(1).resolve("applied-index"));
  }

  /**
   * The last segment, open again: Ratis closes it when it stops, and a process that was killed
   * would not have.
   */
  private Path openSegment() throws IOException {
    try (Stream<Path> files = Files.list(voters.log(1))) {
      Path segment =
          files
              .filter(file -> file.getFileName().toString().matches("log_.*"))
              .max(Path::compareTo)
              .orElseThrow();
      String name = segment.getFileName().toString();
      return name.startsWith("log_inprogress_")
          ? segment
          : Files.move(segment, segment.resolveSibling("log_inprogress_" + name.split("[_-]")[1]));
    }
  }

  private static long endOfData(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  private static void flip(Path segment, long position) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(position);
      int before = file.read();
      file.seek(position);
      file.write(before ^ 0x55);
    }
  }
}

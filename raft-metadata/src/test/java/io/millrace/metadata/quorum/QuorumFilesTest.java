package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.kv.AppliedLog;
import io.millrace.metadata.kv.KvSnapshot;
import io.millrace.protocol.Uuid;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files beside the Raft log, when they are damaged or cannot be written. */
class QuorumFilesTest {
  private static final VoterAddress SELF = new VoterAddress(1, "localhost", 9093);

  @TempDir Path directory;

  @Test
  void generationWithAnyBitFlipped_isIgnored() throws IOException {
    Path file = directory.resolve(QuorumGeneration.FILE);
    byte[] whole = QuorumGeneration.encode("c", 70);
    Files.write(file, whole);
    assertThat(new QuorumGeneration(directory).of("c")).isEqualTo(70);

    for (int bit = 0; bit < 8 * whole.length; bit++) {
      byte[] damaged = whole.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      Files.write(file, damaged, StandardOpenOption.WRITE);
      assertThat(new QuorumGeneration(directory).cluster()).as("bit %d", bit).isEmpty();
    }
  }

  @Test
  void generationThatCannotBeStored_stillApplies_andIsStoredLater() throws IOException {
    Path blocked = Files.createFile(directory.resolve("metadata"));
    QuorumGeneration generation = new QuorumGeneration(blocked);
    generation.joined("c");
    generation.pin();

    generation.heard("c", 70);
    assertThat(generation.needsRestart()).isTrue();

    Files.delete(blocked);
    generation.joined("c");
    assertThat(new QuorumGeneration(blocked).of("c")).isEqualTo(70);
  }

  @ParameterizedTest
  @ValueSource(strings = {"self {", "ÿ"})
  void unreadableVoterFile_isRefusedAndKept(String content) throws IOException {
    byte[] bytes = content.getBytes(StandardCharsets.ISO_8859_1);
    Path file = Files.write(directory.resolve("voter"), bytes);

    assertThatThrownBy(() -> VoterFile.open(file, SELF, Uuid.ZERO))
        .hasMessageContaining(file + " is damaged");
    assertThat(VoterFile.membersIn(file)).isEmpty();
    assertThat(file).hasBinaryContent(bytes);
  }

  @Test
  void voterFileOfAnotherNode_isRefused() throws IOException {
    Path file = directory.resolve("voter");
    VoterFile.open(file, new VoterAddress(2, "localhost", 9093), Uuid.ZERO);

    assertThatThrownBy(() -> VoterFile.open(file, SELF, Uuid.ZERO))
        .hasMessageContaining("belongs to node 2, this is node 1");
  }

  @Test
  void snapshotThatCannotBeWritten_isNotReported_andTheNextOneIs() throws Exception {
    Path missing = directory.resolve("snapshots");
    SimpleStateMachineStorage storage =
        new SimpleStateMachineStorage() {
          @Override
          public File getSnapshotFile(long term, long index) {
            return missing.resolve(getSnapshotFileName(term, index)).toFile();
          }
        };
    ExecutorService writer = Executors.newSingleThreadExecutor();
    SnapshotFiles snapshots = new SnapshotFiles(storage, writer, () -> {});
    try {
      assertThat(takeSnapshot(snapshots, writer, 10)).isEqualTo(RaftLog.INVALID_LOG_INDEX);
      assertThat(snapshots.isFailing()).isTrue();

      Files.createDirectory(missing);
      assertThat(takeSnapshot(snapshots, writer, 20)).isEqualTo(20);
      assertThat(snapshots.isFailing()).isFalse();
    } finally {
      snapshots.close();
    }
  }

  /** Returns the index up to which Ratis may purge the log. */
  private static long takeSnapshot(SnapshotFiles snapshots, ExecutorService writer, long index)
      throws Exception {
    KvSnapshot state = new AppliedLog(1).snapshot();
    snapshots.freezeOrReport(TermIndex.valueOf(1, index), state);
    writer.submit(() -> {}).get();
    return snapshots.freezeOrReport(TermIndex.valueOf(1, index), state);
  }
}

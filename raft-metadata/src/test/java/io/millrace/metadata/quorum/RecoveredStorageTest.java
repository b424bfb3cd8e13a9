package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.KvSnapshot;
import io.millrace.metadata.kv.proto.KvEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveredStorageTest {
  @TempDir Path root;

  @Test
  void crashAfterAnyRename_endsWithTheNewStorage_andKeepsTheFormer() throws IOException {
    Path directory = root.resolve("node-1");
    QuorumConfig config =
        QuorumConfig.of(1, directory, List.of(new VoterAddress(1, "localhost", 1)));
    List<String> names = RecoveredStorage.REPLACED;
    RecoveredStorage.install(config, KvSnapshot.of(99, 1, List.of()));

    for (int renames = 0; renames <= 2 * names.size(); renames++) {
      long revision = 100L + renames;
      Files.createDirectories(
          directory.resolve(RecoveredStorage.PREPARING).resolve("left-by-a-crash"));
      RecoveredStorage.prepare(config, KvSnapshot.of(revision, 1, List.of()));
      Path former = Files.createDirectories(directory.resolve("saved/before-recovery-" + revision));
      for (int step = 0; step < renames; step++) {
        String name = names.get(step / 2);
        if (step % 2 == 0) {
          Files.move(directory.resolve(name), former.resolve(name));
        } else {
          Files.move(
              directory.resolve(RecoveredStorage.PREPARED).resolve(name), directory.resolve(name));
        }
      }

      RecoveredStorage.finish(directory);

      assertThat(StoppedVoter.read(directory).store().revision()).isEqualTo(revision);
      assertThat(new QuorumGeneration(directory).of("")).isEqualTo(revision);
      assertThat(StoppedVoter.read(former).store().revision()).isEqualTo(revision - 1);
      assertThat(VoterStorage.members(directory))
          .hasSize(1)
          .isNotEqualTo(VoterStorage.members(former));
    }
  }

  @Test
  void damagedLog_isReadUpToTheDamage_andTheRecoveredVoterRestarts() throws IOException {
    try (TestVoters voters = new TestVoters(root, 1)) {
      voters.startAll();
      List.of("/before", "/damaged", "/after").forEach(key -> voters.put(key, "1"));
      voters.stopAll();
      Path segment = voters.log(1).resolve("log_inprogress_0");
      Files.writeString(
          segment,
          Files.readString(segment, StandardCharsets.ISO_8859_1).replace("/damaged", "/DAMAGED"),
          StandardCharsets.ISO_8859_1);

      StoppedVoter stopped = StoppedVoter.read(voters.directory(1));
      assertThat(stopped.damaged()).isTrue();
      assertThat(stopped.store().from("")).extracting(KvEntry::getKey).containsExactly("/before");

      RecoveredStorage.install(
          QuorumConfig.of(1, voters.directory(1), voters.addresses()),
          KvSnapshot.of(100, 50, stopped.store().from("")));
      for (int start = 1; start <= 2; start++) {
        voters.startAll();
        assertThat(voters.put("/new", "1").getRevision()).isEqualTo(100L + start);
        voters.stopAll();
      }
      assertThat(StoppedVoter.read(voters.directory(1)).store().from(""))
          .extracting(KvEntry::getKey)
          .containsExactly("/before", "/new");
    }
  }
}

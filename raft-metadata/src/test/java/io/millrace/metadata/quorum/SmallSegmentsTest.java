package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.millrace.metadata.kv.KvFormat;
import io.millrace.metadata.kv.QuorumStatus;
import io.millrace.metadata.kv.proto.KvPut;
import io.millrace.metadata.kv.proto.KvResult;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis evicts only closed segments from the heap, so they must be small. */
class SmallSegmentsTest {
  private static final String LARGE = "x".repeat(900_000);

  @TempDir Path directory;

  @Test
  void follower_catchesUpFromEvictedSegments_evenIfAnEntryIsLargerThanASegment() {
    try (TestVoters voters = new TestVoters(directory, 3)) {
      voters.startAll();
      voters.put("/a", "before");
      int follower = voters.awaitLeader() % 3 + 1;
      voters.awaitValue(follower, "/a", "before");
      voters.stop(follower);

      TestVoters.await("a large entry", () -> putThreeValues(voters.voter(voters.awaitLeader())));
      for (int i = 0; i < 10; i++) {
        voters.put("/b", LARGE);
      }
      voters.put("/a", "after");
      voters.start(follower);

      voters.awaitValue(follower, "/a", "after");
      assertThat(voters.get(follower, "/large2")).hasSameSizeAs(LARGE);
      assertThat(voters.log(voters.awaitLeader()).toFile().listFiles())
          .allMatch(file -> file.length() < 5 << 20);
      assertThat(voters.fatal).isEmpty();
    }
  }

  private static boolean putThreeValues(RatisQuorum leader) {
    QuorumStatus status = leader.status();
    var command = KvFormat.command(status.term(), status.revision());
    for (int i = 0; i < 3; i++) {
      command.addPuts(
          KvPut.newBuilder().setKey("/large" + i).setValue(ByteString.copyFromUtf8(LARGE)));
    }
    return leader
        .propose(command.build())
        .handle((result, failure) -> failure == null && result.getStatus() == KvResult.Status.OK)
        .join();
  }
}

package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.VoterChange;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewVoterTest {

  private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";
  private static final String REQUEST_VOTE = "RaftServerImpl.requestVote";

  @TempDir Path directory;

  @Test
  void leaderThatEndsBeforeTheNewVoterKnowsOfItsAddition_isReplaced() {
    try (TestVoters voters = new TestVoters(directory, 4)) {
      // given three voters and an observer
      for (int id = 1; id <= 3; id++) {
        voters.start(id, voters.addresses().subList(0, 3));
      }
      voters.put("/a", "1");
      voters.start(4);
      int leader = voters.awaitLeader();
      RatisQuorum first = voters.voter(leader);

      // when it is added, but hears no more from the leader once it has caught up
      CodeInjectionForTesting.put(
          APPEND_ENTRIES,
          (to, from, arguments) -> {
            // The heartbeat that the node repeats for itself has no commit infos.
            boolean isRemote = ((AppendEntriesRequestProto) arguments[1]).getCommitInfosCount() > 0;
            if (isRemote
                && to.toString().startsWith("4-")
                && from.toString().startsWith(leader + "-")
                && first.status().voters().size() != 3) {
              throw new IllegalStateException("dropped by the test");
            }
            return false;
          });
      voters.change(VoterChange.Kind.ADD, 4);
      CodeInjectionForTesting.put(
          REQUEST_VOTE,
          (to, from, arguments) -> {
            if (to.toString().startsWith(leader + "-")
                || from.toString().startsWith(leader + "-")) {
              throw new IllegalStateException("a dead leader does not vote");
            }
            return false;
          });
      voters.stop(leader);

      // then the other two get the third vote from it
      voters.put("/b", "2");
      voters.awaitValue(4, "/b", "2");
      assertThat(voters.fatal).isEmpty();
    } finally {
      CodeInjectionForTesting.remove(APPEND_ENTRIES);
      CodeInjectionForTesting.remove(REQUEST_VOTE);
    }
  }
}

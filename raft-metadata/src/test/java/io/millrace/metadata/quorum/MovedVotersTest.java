package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MovedVotersTest {
  private static final VoterAddress FOUNDER = new VoterAddress(1, "a", 9093);
  private static final VoterAddress ADDED = new VoterAddress(2, "b", 9093);
  private static final VoterAddress ADDED_AGAIN = new VoterAddress(2, "c", 9093);

  @TempDir private Path directory;

  @Test
  void formerAddressOfAnAddedVoter_doesNotOverrideTheLog() throws IOException {
    MovedVoters running = new MovedVoters(directory, List.of(FOUNDER));
    running.settled(List.of(FOUNDER, ADDED));
    running.settled(List.of(FOUNDER));
    running.settled(List.of(FOUNDER, ADDED_AGAIN));

    MovedVoters restarted = new MovedVoters(directory, List.of(FOUNDER, ADDED));

    assertThat(restarted.among(List.of(Voters.identity(ADDED_AGAIN, "x")))).isEmpty();
  }
}

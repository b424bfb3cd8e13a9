package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownVotersTest {
  @TempDir private Path directory;

  /** A broker that is restored on other machines must not find its original cluster. */
  @Test
  void voters_areIgnoredWithOtherBootstrapServers() throws IOException {
    KnownVoters.foundThrough(directory, servers("a", "b"));
    KnownVoters known = new KnownVoters(directory);
    known.changed(List.of(new VoterAddress(3, "c", 9093)));
    known.awaitStored();

    assertThat(KnownVoters.readIfFoundThrough(directory, servers("x", "y"))).isEmpty();
    assertThat(KnownVoters.readIfFoundThrough(directory, servers("b", "a"))).hasSize(1);
  }

  private static List<InetSocketAddress> servers(String... hosts) {
    return Arrays.stream(hosts)
        .map(host -> InetSocketAddress.createUnresolved(host, 9093))
        .toList();
  }
}

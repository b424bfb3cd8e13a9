package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.network.ControllerNetwork;
import io.millrace.metadata.network.NetworkVoterDirectory;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.protocol.tls.NodeTrust;
import io.millrace.protocol.tls.TestAuthority;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftAccessTest {
  @TempDir Path directory;

  @Test
  void localUser_cannotBypassTheControllerPort() throws Exception {
    QuorumConfig config =
        QuorumConfig.of(1, directory, List.of(new VoterAddress(1, "localhost", 1)));
    NodeTrust trust = new TestAuthority("ca").trustOfNode("a", 1);
    try (NetworkLoops loops = new NetworkLoops("test", 1);
        RatisQuorum quorum =
            new RatisQuorum(
                config,
                new NetworkVoterDirectory(ControllerNetwork.of(loops, trust)),
                (what, cause) -> {})) {
      quorum.start().get(60, TimeUnit.SECONDS);
      RaftPeer ratis =
          RaftPeer.newBuilder().setId("1").setAddress(quorum.raftBindAddress()).build();
      RaftProperties patient = new RaftProperties();
      RaftClientConfigKeys.Rpc.setRequestTimeout(patient, TimeDuration.ONE_MINUTE);

      try (RaftClient local =
          RaftClient.newBuilder()
              .setProperties(patient)
              .setRetryPolicy(RetryPolicies.noRetry())
              .setRaftGroup(RaftGroup.valueOf(RaftNode.GROUP, ratis))
              .build()) {
        assertThatThrownBy(() -> local.getGroupManagementApi(ratis.getId()).list())
            .hasStackTraceContaining("connect through the controller port");
      }
    }
  }
}

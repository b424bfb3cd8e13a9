package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.quorum.proto.VoterIdentity;
import io.millrace.metadata.quorum.proto.VoterStatus;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** One bootstrap server whose name has several addresses. */
class SharedNameTest {
  private static final InetAddress FIRST = address("192.0.2.1");
  private static final InetAddress SECOND = address("192.0.2.2");
  private static final VoterAddress ALONE = new VoterAddress(1, "all", 9093);

  @Test
  void severalNewControllers_formNoQuorum() {
    assertThat(decide(Map.of(FIRST, empty(1), SECOND, empty(2))).waitingFor())
        .contains("nodes [1, 2]", "a name of its own");
    assertThat(decide(Map.of(FIRST, empty(1)), SECOND).waitingFor()).contains("192.0.2.2");
  }

  @Test
  void quorumAtAnyAddress_isFound() {
    assertThat(decide(Map.of(FIRST, empty(1), SECOND, member(2, "a"))).voters())
        .containsExactly(new VoterAddress(2, "n2", 9093));
  }

  @Test
  void twoClusters_areRefused() {
    assertThat(decide(Map.of(FIRST, member(3, "b"), SECOND, member(2, "a"))).refusal())
        .contains("clusters [a, b]");
  }

  @Test
  void oneMachineWithSeveralAddresses_formsItsQuorum() {
    assertThat(decide(Map.of(FIRST, empty(1), SECOND, empty(1))).voters()).containsExactly(ALONE);
    assertThat(
            decide(Map.of(FIRST, empty(1)), address("2001:db8::1"), address("127.0.1.1")).voters())
        .containsExactly(ALONE);
  }

  private static BootstrapRule.Outcome decide(
      Map<InetAddress, VoterStatus> answers, InetAddress... silent) {
    NameAnswers name =
        new NameAnswers(InetSocketAddress.createUnresolved("all", 9093), answers, Set.of(silent));
    return BootstrapRule.decide(1, "i1", List.of(name), Set.of());
  }

  private static VoterStatus empty(int id) {
    return VoterStatus.newBuilder()
        .setSelf(
            VoterIdentity.newBuilder()
                .setNodeId(id)
                .setIncarnation("i" + id)
                .setHost("n" + id)
                .setPort(9093))
        .build();
  }

  private static VoterStatus member(int id, String cluster) {
    return empty(id).toBuilder().addMembers(empty(id).getSelf()).setClusterId(cluster).build();
  }

  private static InetAddress address(String literal) {
    return NetUtil.createInetAddressFromIpAddressString(literal);
  }
}

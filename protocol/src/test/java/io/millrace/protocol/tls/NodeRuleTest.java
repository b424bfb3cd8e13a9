package io.millrace.protocol.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.tls.TestAuthority.Issued;
import java.security.cert.CertificateException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeRuleTest {
  private static final TestAuthority CA = new TestAuthority("ca");
  private static final NodeRule RULE =
      new NodeRule(1, subject -> subject.getName().equals("CN=super"));

  @Test
  void nodeWithAUri_acceptsOnlyUrisOfItsCluster() throws Exception {
    Issued own = CA.node("a", 1);

    assertThat(nodeOf(CA.node("a", 2), own)).isEqualTo(2);
    assertThatThrownBy(() -> nodeOf(CA.node("b", 2), own))
        .hasMessageContaining("belongs to cluster b, and this node to a");
    assertThatThrownBy(() -> nodeOf(CA.issue("CN=super"), own))
        .hasMessageContaining("does not belong to a node");
    assertThatThrownBy(() -> nodeOf(CA.issue("CN=node-1"), own))
        .hasMessageContaining("does not belong to a node");
  }

  @Test
  void nodeWithoutAUri_acceptsItsOwnSubjectAndSuperUsers() throws Exception {
    Issued own = CA.issue("CN=kafka");

    assertThat(nodeOf(CA.issue("CN=kafka"), own)).isEqualTo(NodeRule.ANY_NODE);
    assertThat(nodeOf(CA.issue("CN=super"), own)).isEqualTo(NodeRule.ANY_NODE);
    assertThatThrownBy(() -> nodeOf(CA.issue("CN=alice"), own)).hasMessageContaining("super.users");
    assertThatThrownBy(() -> nodeOf(CA.issue(""), CA.issue("")))
        .hasMessageContaining("super.users");
  }

  @Test
  void certificateThatOthersWouldRefuse_isRefusedAtTheStart() {
    Map.of(
            CA.node("a", 2),
            "belongs to node 2, but node.id is 1",
            new TestAuthority("other").node("a", 1),
            "which is not trusted")
        .forEach(
            (own, message) ->
                assertThatThrownBy(() -> TlsContext.ofNode(CA.trusting(own), RULE))
                    .hasMessageContaining(message));
  }

  private static int nodeOf(Issued peer, Issued own) throws CertificateException {
    return RULE.nodeOf(peer.certificate(), own.certificate());
  }
}

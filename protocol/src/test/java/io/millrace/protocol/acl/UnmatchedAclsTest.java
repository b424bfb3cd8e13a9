package io.millrace.protocol.acl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnmatchedAclsTest {
  @Test
  void typeInLowerCase_isReported() {
    assertThat(UnmatchedAcls.reason(denial("user:bob"))).contains("exactly User:");
    assertThat(UnmatchedAcls.reason(denial("group:ops"))).contains("no groups");
  }

  @Test
  void otherNameWithColons_canMatch() {
    assertThat(UnmatchedAcls.reason(denial("system:user:bob"))).isNull();
  }

  private static Acl denial(String user) {
    return new Acl(
        new ResourcePattern(ResourceType.TOPIC, PatternType.LITERAL, "orders"),
        new Principal(Principal.USER_TYPE, user),
        "*",
        AclOperation.READ,
        AclPermission.DENY);
  }
}

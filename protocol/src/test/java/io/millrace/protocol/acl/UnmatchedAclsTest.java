package io.millrace.protocol.acl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnmatchedAclsTest {
  @Test
  void typeInLowerCase_isReported() {
    assertThat(UnmatchedAcls.reason(denial("user:bob"), true)).contains("exactly User:");
    assertThat(UnmatchedAcls.reason(denial("group:ops"), true)).contains("not a group");
  }

  @Test
  void otherNameWithColons_canMatch() {
    assertThat(UnmatchedAcls.reason(denial("system:user:bob"), true)).isNull();
  }

  @Test
  void group_canMatchOnlyWhereGroupsAreRead_andHasNoWildcard() {
    assertThat(UnmatchedAcls.reason(denial(Principal.group("ops")), true)).isNull();
    assertThat(UnmatchedAcls.reason(denial(Principal.group("ops")), false)).contains("claim.name");
    assertThat(UnmatchedAcls.reason(denial(Principal.group("*")), true)).contains("not the name");
    assertThat(UnmatchedAcls.reason(denial(Principal.group("ops")).from("laptop"), true))
        .contains("host");
  }

  private static Acl denial(String user) {
    return denial(Principal.user(user));
  }

  private static Acl denial(Principal principal) {
    return new Acl(
        new ResourcePattern(ResourceType.TOPIC, PatternType.LITERAL, "orders"),
        principal,
        "*",
        AclOperation.READ,
        AclPermission.DENY);
  }
}

package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclConfigTest {
  private static final String SASL = "SASL_PLAINTEXT://localhost:9094";

  private static NodeConfig config(Map<String, String> settings) {
    Properties properties = new Properties();
    properties.putAll(settings);
    return NodeConfig.from(properties);
  }

  @ParameterizedTest
  @CsvSource({
    "PLAINTEXT://localhost:9092, '', false",
    "PLAINTEXT://localhost:9092, kafka.security.authorizer.AclAuthorizer, true",
    SASL + ", '', true",
    SASL + ", none, false"
  })
  void acls_areOnWithLogins_unlessConfiguredOtherwise(
      String listener, String name, boolean enabled) {
    assertThat(
            config(Map.of("listeners", listener, "authorizer.class.name", name)).acls().enabled())
        .isEqualTo(enabled);
  }

  @Test
  void unknownAuthorizerOrPrincipalWithoutType_stopsTheStart() {
    assertThatThrownBy(() -> config(Map.of("authorizer.class.name", "com.example.Ldap")))
        .hasMessageContaining("com.example.Ldap");
    assertThatThrownBy(() -> config(Map.of("super.users", "User:a;root")))
        .hasMessageContainingAll("root", "User:admin");
  }

  @Test
  void settingsThatLockEveryoneOut_giveWarnings() {
    assertThat(
            config(
                    Map.of(
                        "authorizer.class.name",
                        "standard",
                        "controller.quorum.voters",
                        "1@a:9093,2@b:9093"))
                .warnings())
        .anyMatch(warning -> warning.contains("super.users is empty"))
        .anyMatch(warning -> warning.contains("Replication"));
  }
}

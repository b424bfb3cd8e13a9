package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.console.RawHttp.Answer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes with logins, and the requests that a load balancer would spread over them. */
@Tag("thorough")
@SuppressWarnings("NullAway.Init")
class ProxiedHttpIT {
  private static final String SESSION = "/api/v1/session";
  private static final String TOPICS = "/api/v1/topics";
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"secret\" user_admin=\"secret\" user_ann=\"secret\";";

  private static HttpNodes nodes;

  @BeforeAll
  static void start(@TempDir Path directory) {
    Map<String, String> file =
        Map.of(
            "listener.security.protocol.map",
            "CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
            "sasl.enabled.mechanisms",
            "PLAIN",
            "sasl.mechanism.inter.broker.protocol",
            "PLAIN",
            "listener.name.client.plain.sasl.jaas.config",
            LOGIN,
            "authorizer.class.name",
            "standard",
            "super.users",
            "User:admin");
    nodes = new HttpNodes(directory, 3, id -> file).startAll();
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  private static Answer logIn(RawHttp http) {
    return http.send("POST", SESSION, "{\"user\":\"ann\",\"password\":\"secret\"}");
  }

  private static RawHttp at(int node, Answer login) {
    return nodes.http(node).with("Cookie", login.header("Set-Cookie").split(";", 2)[0]);
  }

  @Test
  void session_hasItsUsersRightsOnEveryNode_untilALogoutOnAny() {
    Answer login = logIn(nodes.http(1));

    assertThat(at(2, login).get(SESSION).json().path("user").asText()).isEqualTo("ann");
    assertThat(at(2, login).as("user-of-the-proxy", "other").get(TOPICS).status()).isEqualTo(200);
    assertThat(at(2, login).send("POST", TOPICS, "{\"name\":\"a\"}").status()).isEqualTo(403);

    assertThat(at(3, login).send("DELETE", SESSION, "").header("Set-Cookie"))
        .startsWith("millrace-session-1=; Max-Age=0");
    assertThat(List.of(1, 2, 3)).allMatch(node -> at(node, login).get(TOPICS).status() == 401);
  }

  @Test
  void loginOnAnotherNode_replacesTheSession() {
    Answer first = logIn(nodes.http(1));

    Answer second =
        logIn(at(2, first).with("Origin", "https://console.test").with("Host", "console.test"));

    assertThat(second.header("Set-Cookie")).startsWith("millrace-session-2=").endsWith("Secure");
    assertThat(second.head()).contains("millrace-session-1=;");
    assertThat(at(1, first).get(TOPICS).status()).isEqualTo(401);
    assertThat(at(1, second).get(TOPICS).status()).isEqualTo(200);
  }

  @Test
  void restartOfItsNode_endsASession_andNewOnesAreSharedAgain() {
    Answer login = logIn(nodes.http(3));
    assertThat(at(1, login).get(TOPICS).status()).isEqualTo(200);

    nodes.node(3).stop().join();
    Answer refusal = at(1, login).get(TOPICS);
    nodes.start(3);
    nodes.node(3);

    assertThat(refusal.body()).contains("Log in again");
    assertThat(at(1, logIn(nodes.http(3))).get(TOPICS).status()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"2=00", "2=", "7=00", "9999999999=00", "x=00"})
  void unknownCookie_isRefused(String ending) {
    assertThat(nodes.http(1).with("Cookie", "millrace-session-" + ending).get(TOPICS).status())
        .isEqualTo(401);
  }
}

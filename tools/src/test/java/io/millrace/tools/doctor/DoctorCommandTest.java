package io.millrace.tools.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ConfigEntry;
import io.millrace.client.NewTopic;
import io.millrace.protocol.network.FreePorts;
import io.millrace.protocol.tls.TestAuthority;
import io.millrace.server.config.InitialUser;
import io.millrace.tools.CommandNode;
import io.millrace.tools.CommandNode.Ended;
import io.millrace.tools.cli.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The doctor against a real node, with a listener for each mistake. */
@Timeout(120)
class DoctorCommandTest {

  private static final String SECRET = "hunter2";
  private static final Map<String, String> ADDRESSES = new HashMap<>();

  @TempDir static Path directory;
  private static CommandNode node;

  @BeforeAll
  static void start() throws Exception {
    Iterator<Integer> ports = FreePorts.find(6).iterator();
    Stream.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "WRONG", "CONTROLLER", "CLOSED")
        .forEach(name -> ADDRESSES.put(name, "localhost:" + ports.next()));
    String right =
        Stream.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT")
            .map(name -> name + "://" + ADDRESSES.get(name))
            .collect(Collectors.joining(","));
    TestAuthority authority = new TestAuthority("doctor");
    Files.writeString(directory.resolve("ca.pem"), authority.root().certificatePem());
    Map<String, String> settings =
        new HashMap<>(authority.stores(authority.issue("CN=broker", Duration.ofDays(2))));
    settings.put(
        "listeners",
        right
            + ",WRONG://"
            + ADDRESSES.get("WRONG")
            + ",CONTROLLER://"
            + ADDRESSES.get("CONTROLLER"));
    settings.put("advertised.listeners", right + ",WRONG://" + ADDRESSES.get("CLOSED"));
    settings.put("listener.security.protocol.map", "WRONG:PLAINTEXT,CONTROLLER:PLAINTEXT");
    settings.put("controller.quorum.voters", "1@" + ADDRESSES.get("CONTROLLER"));
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
    settings.put("sasl.initial.users", InitialUser.withPassword("admin", SECRET).text());
    settings.put("super.users", "User:ANONYMOUS;User:admin");
    settings.put("delegation.token.secret.key", SECRET + "-tokens");
    node = new CommandNode(directory, settings);
    CommandNode.get(
        node.admin()
            .createTopic(
                NewTopic.of("orders", 1, 1).withConfigs(Map.of("retention.ms", "123456"))));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Ended doctor(String listener, String protocol, String... arguments) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "doctor", "-b", ADDRESSES.get(listener), "-X", "security.protocol=" + protocol));
    words.addAll(List.of(arguments));
    return CommandNode.execute(words);
  }

  private static Ended login(String mechanism, String password, Path bundle) {
    return doctor(
        "SASL_PLAINTEXT",
        "SASL_PLAINTEXT",
        "-X",
        "sasl.mechanism=" + mechanism,
        "-X",
        "sasl.username=admin",
        "-X",
        "sasl.password=" + password,
        "--bundle",
        bundle.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "CLOSED, PLAINTEXT, Check that the node runs",
    "WRONG, PLAINTEXT, advertised.listeners",
    "PLAINTEXT, SSL, does not use TLS",
    "SSL, PLAINTEXT, expects TLS",
    "SSL, SSL, ssl.truststore",
    "SASL_PLAINTEXT, PLAINTEXT, expects a login",
    "CONTROLLER, PLAINTEXT, port of a controller"
  })
  void failedConnection_isExplained(String listener, String protocol, String explanation) {
    Ended ended = doctor(listener, protocol);

    assertThat(ended.out()).as(ended.err()).contains(explanation, "1 problem,");
    assertThat(ended.code()).isEqualTo(ExitCode.UNREACHABLE);
  }

  @Test
  void wrongMechanism_isReportedWithTheRightOne_alsoInTheBundle() {
    Path bundle = directory.resolve("mechanism.json");

    assertThat(login("PLAIN", SECRET, bundle).out()).contains("one of SCRAM-SHA-512");
    assertThat(bundle).content().contains("one of SCRAM-SHA-512").doesNotContain(SECRET);
  }

  @Test
  void risks_areWarnings() {
    Ended ended =
        doctor(
            "SSL",
            "SSL",
            "-X",
            "ssl.truststore.type=PEM",
            "-X",
            "ssl.truststore.location=" + directory.resolve("ca.pem"),
            "--json");

    assertThat(ended.out())
        .hasLineCount(1)
        .contains(
            "\"problems\":0",
            "certificate of broker 1 expires",
            "only one voter",
            "only one replica: orders");
    assertThat(ended.code()).isZero();
  }

  @Test
  void bundle_hasNoSecrets_andReplacesNoFile() {
    Path bundle = directory.resolve("bundle.json");

    assertThat(login("SCRAM-SHA-512", SECRET, bundle).code()).isZero();
    assertThat(login("SCRAM-SHA-512", "wrong", bundle).err()).contains("already exists");

    assertThat(bundle)
        .content()
        .contains("\"retention.ms\":\"123456\"", "WRONG://")
        .doesNotContain(SECRET, "PRIVATE KEY", "admin");
  }

  @ParameterizedTest
  @CsvSource({"plugin.password, 1234", "plugin.endpoint, user:pass@host", "api.key, 42"})
  void secretThatTheBrokerDoesNotMark_isHidden(String key, String value) {
    ConfigEntry entry =
        new ConfigEntry(key, value, ConfigEntry.Source.STATIC_BROKER, true, false, null);

    assertThat(SupportBundle.shownValue(entry)).isEqualTo("[hidden]");
  }
}

package io.millrace.protocol.sasl;

import io.millrace.concurrent.Clock;
import io.millrace.protocol.security.SecuritySettings;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How a client logs in. Shared by all its connections. Thread-safe. */
public final class ClientLogin {
  public static final String MECHANISM = "sasl.mechanism";
  public static final String JAAS = "sasl.jaas.config";

  /** librdkafka's alternative to {@link #JAAS}, which needs no quoting. */
  public static final String USERNAME = "sasl.username";

  /** See {@link #USERNAME}. */
  public static final String PASSWORD = "sasl.password";

  /**
   * A broker lists this feature in ApiVersions if the connection needs a login, so that our client
   * can say so. Other clients only see their connection close.
   */
  public static final String REQUIRED_FEATURE = "millrace.login.required";

  private static final Set<String> KEYS = Set.of(MECHANISM, JAAS, USERNAME, PASSWORD);

  private final SaslMechanism mechanism;
  private final String advice;
  private final Supplier<Step> start;

  /**
   * A message for the broker.
   *
   * @param next turns the broker's answer into the next step, or into null when the login is
   *     complete; may take milliseconds, and throws {@link LoginFailure}
   */
  public record Step(String message, Function<String, @Nullable Step> next) {
    @Override
    public String toString() {
      return "Step";
    }
  }

  private ClientLogin(SaslMechanism mechanism, String advice, Supplier<Step> start) {
    this.mechanism = mechanism;
    this.advice = advice;
    this.start = start;
  }

  /** Whether a client setting is one of those that {@link #of} reads. */
  public static boolean reads(String key) {
    return KEYS.contains(key) || AccessTokens.KEYS.contains(key);
  }

  /**
   * Checks the settings of a client that uses SASL.
   *
   * @throws IllegalArgumentException with the setting to change
   */
  public static ClientLogin of(SecuritySettings settings, Clock clock) {
    String name = settings.get(MECHANISM, SaslMechanism.SCRAM_SHA_256.saslName());
    SaslMechanism mechanism = SaslMechanism.find(name);
    if (mechanism == null) {
      throw new IllegalArgumentException(
          MECHANISM + " is '" + name + "', must be one of " + SaslMechanism.names());
    }
    String jaas = settings.get(JAAS, "");
    Map<String, String> options = jaas.isEmpty() ? Map.of() : JaasText.options(jaas);
    return mechanism == SaslMechanism.OAUTHBEARER
        ? withToken(new AccessTokens(settings, options, clock), options)
        : withPassword(mechanism, settings, options);
  }

  private static ClientLogin withPassword(
      SaslMechanism mechanism, SecuritySettings settings, Map<String, String> options) {
    String user = settings.get(USERNAME, options.getOrDefault("username", ""));
    String password =
        Objects.requireNonNullElse(settings.get(PASSWORD), options.getOrDefault("password", ""));
    if (user.isEmpty() || password.isEmpty()) {
      throw new IllegalArgumentException(
          "%s needs a user and a password. Set %s and %s, or %s"
              .formatted(mechanism.saslName(), USERNAME, PASSWORD, JAAS));
    }
    boolean isToken = Boolean.parseBoolean(options.get("tokenauth"));
    String advice =
        isToken
            ? "Check the id, the HMAC and the expiry of delegation token " + user
            : "Check the name '"
                + user
                + "' and its password in "
                + (settings.get(PASSWORD) == null ? JAAS : PASSWORD);
    ScramMechanism scram = ScramMechanism.forName(mechanism.saslName());
    if (scram == null) {
      return new ClientLogin(
          mechanism, advice, () -> new Step("\0" + user + "\0" + password, answer -> null));
    }
    ScramClient client = new ScramClient(scram, user, password, isToken);
    return new ClientLogin(mechanism, advice, () -> client.start(ScramText.random()));
  }

  /** RFC 7628, with the extensions of KIP-342. */
  private static ClientLogin withToken(AccessTokens tokens, Map<String, String> options) {
    String prefix = "extension_";
    String extensions =
        options.entrySet().stream()
            .filter(option -> option.getKey().startsWith(prefix))
            .map(
                option ->
                    option.getKey().substring(prefix.length()) + "=" + option.getValue() + "\1")
            .collect(Collectors.joining());
    String advice = "Check the issuer, audience and expiry of the token from " + AccessTokens.URL;
    return new ClientLogin(
        SaslMechanism.OAUTHBEARER,
        advice,
        () ->
            new Step(
                "n,,\1auth=Bearer " + tokens.get() + "\1" + extensions + "\1",
                answer -> {
                  if (answer.isEmpty()) {
                    return null;
                  }
                  tokens.forget();
                  throw LoginFailure.refused("the broker answered " + answer + ". " + advice);
                }));
  }

  /** The name for the handshake. */
  public String mechanism() {
    return mechanism.saslName();
  }

  /** What to do if a broker refuses the credentials. */
  public String advice() {
    return advice;
  }

  /**
   * Begins a login. Blocks while an access token is fetched.
   *
   * @throws LoginFailure if there is no access token
   */
  public Step start() {
    return start.get();
  }
}

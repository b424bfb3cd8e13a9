package io.millrace.protocol.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.concurrent.Clock;
import io.millrace.protocol.security.SecuritySettings;
import io.millrace.text.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gets access tokens for OAUTHBEARER (KIP-768): from a file that is renewed externally, or from an
 * issuer by the client credentials grant (RFC 6749, section 4.4). Thread-safe.
 */
final class AccessTokens {
  static final String URL = "sasl.oauthbearer.token.endpoint.url";

  private static final String CLIENT_ID = "sasl.oauthbearer.client.credentials.client.id";
  private static final String CLIENT_SECRET = "sasl.oauthbearer.client.credentials.client.secret";
  private static final String SCOPE = "sasl.oauthbearer.scope";
  private static final String URL_ENCODE = "sasl.oauthbearer.header.urlencode";

  static final Set<String> KEYS = Set.of(URL, CLIENT_ID, CLIENT_SECRET, SCOPE, URL_ENCODE);

  private static final int TIMEOUT_MS = 10_000;
  private static final int MAX_ANSWER_BYTES = 1 << 20;
  private static final int TOO_MANY_REQUESTS = 429;

  /** Less than the part of a session after which a connection logs in again. */
  private static final double REUSED_PART_OF_LIFETIME = 0.7;

  private final URI source;
  private final String authorization;
  private final String form;
  private final Clock clock;
  private @Nullable String cached; // guarded by this
  private long reuseUntilNanos; // guarded by this

  AccessTokens(SecuritySettings settings, Map<String, String> jaas, Clock clock) {
    String url = settings.get(URL, "");
    if (!url.matches("(https?://|file:/).+")) {
      throw new IllegalArgumentException(
          URL + " is '" + url + "', must be the issuer's https: URL, or file:/PATH with a token");
    }
    this.source = URI.create(url);
    String id = settings.get(CLIENT_ID, jaas.getOrDefault("clientId", ""));
    String secret = settings.get(CLIENT_SECRET, jaas.getOrDefault("clientSecret", ""));
    if (!isFile() && (id.isEmpty() || secret.isEmpty())) {
      throw new IllegalArgumentException(URL + " needs " + CLIENT_ID + " and " + CLIENT_SECRET);
    }
    String pair =
        Boolean.parseBoolean(settings.get(URL_ENCODE, "false"))
            ? URLEncoder.encode(id, UTF_8) + ":" + URLEncoder.encode(secret, UTF_8)
            : id + ":" + secret;
    this.authorization = "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    String scope = settings.get(SCOPE, jaas.getOrDefault("scope", ""));
    this.form =
        "grant_type=client_credentials"
            + (scope.isEmpty() ? "" : "&scope=" + URLEncoder.encode(scope, UTF_8));
    this.clock = clock;
  }

  /** A token for a login that begins now. Blocks. */
  synchronized String get() {
    try {
      if (isFile()) {
        return TextFiles.read(Path.of(source)).trim();
      }
      if (cached == null || clock.monotonicNanos() - reuseUntilNanos >= 0) {
        cached = fetch();
      }
      return cached;
    } catch (IOException e) {
      throw LoginFailure.temporary("cannot get a token from " + source + ": " + e);
    }
  }

  /** Drops a token that a broker has refused. */
  synchronized void forget() {
    cached = null;
  }

  private boolean isFile() {
    return source.getScheme().equals("file");
  }

  private String fetch() throws IOException {
    long askedNanos = clock.monotonicNanos();
    String body = post();
    Map<String, String> answer;
    try {
      answer = JsonMembers.of(body);
    } catch (IllegalArgumentException e) {
      throw LoginFailure.refused(
          "the answer of " + source + " has " + e.getMessage() + ". Check " + URL);
    }
    String token = answer.getOrDefault("access_token", "").trim();
    if (token.isEmpty()) {
      throw LoginFailure.refused("the answer of " + source + " has no access_token. Check " + URL);
    }
    String expiresIn = answer.getOrDefault("expires_in", "");
    long seconds =
        expiresIn.matches("\\d{1,9}(\\.\\d+)?") ? (long) Double.parseDouble(expiresIn) : 0;
    reuseUntilNanos =
        askedNanos + (long) (TimeUnit.SECONDS.toNanos(seconds) * REUSED_PART_OF_LIFETIME);
    return token;
  }

  private String post() throws IOException {
    HttpURLConnection http = (HttpURLConnection) source.toURL().openConnection();
    try {
      http.setConnectTimeout(TIMEOUT_MS);
      http.setReadTimeout(TIMEOUT_MS);
      http.setInstanceFollowRedirects(false);
      http.setRequestProperty("Authorization", authorization);
      http.setRequestProperty("Accept", "application/json");
      http.setDoOutput(true);
      try (OutputStream out = http.getOutputStream()) {
        out.write(form.getBytes(UTF_8));
      }
      int status = http.getResponseCode();
      if (status >= HttpURLConnection.HTTP_INTERNAL_ERROR || status == TOO_MANY_REQUESTS) {
        throw new IOException("HTTP status " + status);
      }
      if (status >= HttpURLConnection.HTTP_MULT_CHOICE) {
        throw LoginFailure.refused(
            source
                + " answered with HTTP status "
                + status
                + ". Check the URL, the client id, the secret and the scope");
      }
      try (InputStream in = http.getInputStream()) {
        return new String(in.readNBytes(MAX_ANSWER_BYTES), UTF_8);
      }
    } finally {
      http.disconnect();
    }
  }
}

package io.millrace.console.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.concurrent.Clock;
import io.millrace.server.sasl.ProvenUser;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The logins of browsers, by random token. They hold no password and end with the process. Any
 * thread.
 */
final class Sessions {
  static final Duration LIFETIME = Duration.ofHours(12);
  static final int MAX_PER_USER = 20;
  private static final int MAX = 5_000;

  private record Session(ProvenUser user, long beganNanos) {}

  private final SecureRandom random = new SecureRandom();
  private final Map<String, Session> oldestFirst = new LinkedHashMap<>();
  private final Clock clock;

  Sessions(Clock clock) {
    this.clock = clock;
  }

  synchronized String begin(ProvenUser user) {
    List<String> own =
        oldestFirst.entrySet().stream()
            .filter(one -> one.getValue().user.principal().equals(user.principal()))
            .map(Map.Entry::getKey)
            .toList();
    if (own.size() >= MAX_PER_USER) {
      end(own.get(0));
    } else if (oldestFirst.size() >= MAX) {
      end(oldestFirst.keySet().iterator().next());
    }
    byte[] bytes = new byte[32];
    random.nextBytes(bytes);
    String token = HexFormat.of().formatHex(bytes);
    oldestFirst.put(idOf(token), new Session(user, clock.monotonicNanos()));
    return token;
  }

  /** What nodes call a session among themselves. Nobody can log in with it. */
  static String idOf(String token) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  synchronized Optional<ProvenUser> find(String id) {
    return Optional.ofNullable(oldestFirst.get(id))
        .filter(session -> clock.monotonicNanos() - session.beganNanos < LIFETIME.toNanos())
        .map(Session::user)
        .filter(user -> user.isValid().getAsBoolean());
  }

  synchronized void end(String id) {
    oldestFirst.remove(id);
  }
}

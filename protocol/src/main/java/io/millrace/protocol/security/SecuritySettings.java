package io.millrace.protocol.security;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The security settings of one end of a connection, under Kafka's keys: {@code security.protocol},
 * {@code ssl.*} and {@code sasl.*}. They include secrets, so {@link #toString} shows only the keys.
 * Immutable.
 */
public final class SecuritySettings {
  public static final String PROTOCOL = "security.protocol";

  /** No encryption and no login. */
  public static final SecuritySettings PLAINTEXT = new SecuritySettings(Map.of());

  private final Map<String, String> values;
  private final SecurityProtocol protocol;

  /**
   * @throws IllegalArgumentException if {@code security.protocol} is unknown
   */
  public SecuritySettings(Map<String, String> values) {
    this.values = Map.copyOf(values);
    String name = values.getOrDefault(PROTOCOL, SecurityProtocol.PLAINTEXT.name());
    SecurityProtocol named = SecurityProtocol.find(name);
    if (named == null) {
      throw new IllegalArgumentException(
          PROTOCOL + " is '" + name + "', must be " + SecurityProtocol.NAMES);
    }
    this.protocol = named;
  }

  /** The same with one setting added or replaced. */
  public SecuritySettings with(String key, String value) {
    Map<String, String> changed = new HashMap<>(values);
    changed.put(key, value);
    return new SecuritySettings(changed);
  }

  public SecurityProtocol protocol() {
    return protocol;
  }

  /** The value of a key; null if it is not set. */
  public @Nullable String get(String key) {
    return values.get(key);
  }

  /** The value of a key without surrounding spaces, or the default if it is not set. */
  public String get(String key, String defaultValue) {
    return values.getOrDefault(key, defaultValue).trim();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SecuritySettings settings && values.equals(settings.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return protocol + " " + new TreeSet<>(values.keySet());
  }
}

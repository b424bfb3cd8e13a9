package io.millrace.client;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A user who can log in with a password.
 *
 * @param iterations for each of the user's mechanisms, such as {@code SCRAM-SHA-256}
 */
public record UserDescription(String name, Map<String, Integer> iterations) {
  public UserDescription {
    iterations = Collections.unmodifiableMap(new TreeMap<>(iterations));
  }
}

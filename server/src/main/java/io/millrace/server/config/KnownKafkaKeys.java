package io.millrace.server.config;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The names of Kafka's broker settings. Those without an effect in Millrace are ignored with a
 * warning. Read only when needed.
 */
public final class KnownKafkaKeys {
  private static final String RESOURCE = "kafka-broker-keys.txt";

  private KnownKafkaKeys() {}

  public static Set<String> names() {
    return read(KnownKafkaKeys.class, RESOURCE);
  }

  /** Reads names from a resource, one per line. Lines that start with # are comments. */
  public static Set<String> read(Class<?> home, String resource) {
    try (InputStream in = home.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException(resource + " is missing from the jar");
      }
      return new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .collect(Collectors.toUnmodifiableSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the key belongs to a listener or an extension of Kafka. */
  static boolean hasKnownPrefix(String key, Set<String> names) {
    if (key.startsWith(ListenerKeys.PREFIX)) {
      // A typo here could leave a listener open, so the rest must be a key too.
      return names.stream().anyMatch(name -> key.endsWith("." + name));
    }
    return key.startsWith("confluent.");
  }
}

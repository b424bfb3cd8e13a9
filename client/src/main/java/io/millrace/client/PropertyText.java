package io.millrace.client;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A property's value of any type, read as text, with its key for messages. */
record PropertyText(String key, Object value) {

  private static final String KAFKA_PASSWORD = "org.apache.kafka.common.config.types.Password";

  private static final Logger LOG = LoggerFactory.getLogger(ClientBuilder.class);

  /** All entries and defaults, including those that are not strings. */
  static Map<String, Object> toMap(Properties properties) {
    Map<String, Object> map = new TreeMap<>();
    properties.forEach(
        (key, value) -> {
          if (!(key instanceof String name)) {
            throw new IllegalArgumentException(
                "the key " + key + " is a " + key.getClass().getName() + ", must be a string");
          }
          map.put(name, value);
        });
    for (Object key : Collections.list(properties.propertyNames())) {
      map.computeIfAbsent(
          (String) key,
          name -> Objects.requireNonNullElse(properties.getProperty(name), new HiddenDefault()));
    }
    return map;
  }

  /** Stands for a default that is not a string, which {@link Properties} does not give out. */
  private record HiddenDefault() {}

  /** The value as a properties file would have it. */
  String text() {
    return textOf(value);
  }

  private String textOf(@Nullable Object part) {
    if (part == null) {
      throw new IllegalArgumentException(key + " has a list that contains null");
    } else if (part instanceof HiddenDefault) {
      throw new IllegalArgumentException(
          key + " has a default that is not a string; put it into the Properties themselves");
    } else if (part instanceof Collection<?> list) {
      return list.stream().map(this::textOf).collect(Collectors.joining(","));
    } else if (part instanceof Class<?> type) {
      return type.getName();
    }
    Class<?> type = part.getClass();
    try {
      if (type.getName().equals(KAFKA_PASSWORD)) { // prints itself as [hidden]
        return (String) type.getMethod("value").invoke(part);
      }
    } catch (ReflectiveOperationException unreadable) {
      throw new IllegalArgumentException(key + " cannot be read; give it as a string", unreadable);
    }
    String text = part.toString();
    if (text.startsWith(type.getName() + "@") || part instanceof Map || part instanceof Optional) {
      throw new IllegalArgumentException(
          key + " is a " + type.getTypeName() + ", must be a string, number, boolean or list");
    }
    return text;
  }

  static void warnUnused(String kind, List<String> keys) {
    LOG.warn("ignored settings in a millrace {}: keys={}", kind, String.join(",", keys));
  }

  Duration millis() {
    return Duration.ofMillis(number());
  }

  long number() {
    String text = text();
    try {
      return Long.parseLong(text.trim());
    } catch (NumberFormatException notANumber) {
      throw new IllegalArgumentException(
          key + " is '" + text + "', must be a whole number", notANumber);
    }
  }

  int integer() {
    long number = number();
    Checks.range(key, number, Integer.MIN_VALUE, Integer.MAX_VALUE);
    return (int) number;
  }

  boolean flag() {
    String text = text();
    return switch (text.trim().toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default ->
          throw new IllegalArgumentException(key + " is '" + text + "', must be true or false");
    };
  }
}

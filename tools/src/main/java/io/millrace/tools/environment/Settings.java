package io.millrace.tools.environment;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings collected so far. Remembers the variable behind each, for error messages. */
final class Settings {
  private final Properties properties;
  private final Map<String, String> overrides;
  private final Map<String, String> variableByKey = new TreeMap<>();

  /**
   * @param file settings that variables replace
   * @param overrides settings that they do not replace
   */
  Settings(Properties file, Map<String, String> overrides) {
    this.properties = (Properties) file.clone();
    this.overrides = overrides;
    properties.putAll(overrides);
  }

  Properties properties() {
    return properties;
  }

  boolean has(String key) {
    return properties.containsKey(key);
  }

  /** Empty if the key is not set. */
  String get(String key) {
    return properties.getProperty(key, "").strip();
  }

  /** Empty if no variable has set the key. */
  String variableOf(String key) {
    return variableByKey.getOrDefault(key, "");
  }

  void set(String key, Value value) {
    if (!overrides.containsKey(key)) {
      properties.setProperty(key, value.text());
      variableByKey.put(key, value.variable());
    }
  }

  void setDefault(String key, Value value) {
    if (!has(key)) {
      set(key, value);
    }
  }

  void setDefault(String key, String text) {
    properties.putIfAbsent(key, text);
  }

  /** Whether the node is told where the voters are. If not, it is the only one. */
  boolean namesQuorum() {
    return has("controller.quorum.voters") || has("controller.quorum.bootstrap.servers");
  }

  /** The names of the listeners, in lower case. */
  List<String> listeners() {
    return Stream.of("listeners", "advertised.listeners", "controller.listener.names")
        .flatMap(key -> Stream.of(get(key).split(",")))
        .map(entry -> entry.replaceFirst(":.*", "").strip().toLowerCase(Locale.ROOT))
        .filter(name -> !name.isEmpty())
        .distinct()
        .toList();
  }

  /** Those of controllers, in lower case. */
  List<String> controllerListeners() {
    String names = properties.getProperty("controller.listener.names", "controller");
    return List.of(names.strip().toLowerCase(Locale.ROOT).split("\\s*,\\s*"));
  }

  private boolean mentions(String message, String key) {
    return Pattern.compile("(?<![\\w.])" + Pattern.quote(key) + "(?!\\.?\\w)")
            .matcher(message)
            .find()
        || (key.contains("log.dir") && message.contains("data directory"));
  }

  /** Says which variables set the keys that a message mentions; empty if none did. */
  String sourcesOf(String message) {
    return variableByKey.entrySet().stream()
        .filter(one -> !one.getValue().isEmpty())
        .filter(one -> mentions(message, one.getKey()))
        .map(one -> one.getKey() + " is set by " + one.getValue() + ".")
        .collect(Collectors.joining(" "));
  }
}

package io.millrace.connect.api;

import io.millrace.client.report.Passwords;
import io.millrace.connect.ConnectFailure;
import io.millrace.connect.KnownPlugin;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Prepares a config to be stored: finds its plugin, encrypts its passwords, and has the connector
 * validate it.
 */
public final class ConfigCheck {
  public static final String CLASS = "connector.class";
  static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";

  /** A value that a config provider fills in, such as ${file:PATH:KEY}. */
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{[\\w.-]+:[^}]+}");

  private ConfigCheck() {}

  /**
   * @throws ConnectFailure with all problems that the connector finds
   */
  public static Map<String, String> prepare(
      ConnectApi api, String name, Map<String, String> given) {
    Map<String, String> types = api.connectorTypes();
    // Debezium accepts a short class name, but its tasks then fail.
    String connectorClass = fullClassName(given.getOrDefault(CLASS, "").strip(), types.keySet());
    Map<String, String> config = new TreeMap<>(given);
    config.put("name", name);
    config.put(CLASS, connectorClass);
    Set<String> declared = api.passwordKeys(connectorClass);
    config.replaceAll((key, value) -> protect(key, value, declared.contains(key), api::encrypt));
    if ("source".equals(types.get(connectorClass))
        && config.containsKey(DEAD_LETTERS)
        && "all".equals(config.get("errors.tolerance"))) {
      throw new ConnectFailure(
          name + " is a source, and only sinks have a dead-letter topic",
          "It would drop bad records instead. Leave out --dead-letter and " + DEAD_LETTERS + ".");
    }
    List<String> problems = api.validate(connectorClass, config);
    if (!problems.isEmpty()) {
      throw new ConnectFailure(
          "the config of " + name + " is not valid: " + String.join("; ", problems),
          "Nothing was changed.");
    }
    return config;
  }

  static String protect(
      String key, String value, boolean isDeclared, UnaryOperator<String> encrypt) {
    UnaryOperator<String> unlessReference =
        password -> {
          if (password.equals(Passwords.HIDDEN)) {
            throw new IllegalArgumentException(
                key
                    + " has "
                    + Passwords.HIDDEN
                    + " in place of a password; put the password there");
          }
          return password.isEmpty() || REFERENCE.matcher(password).find()
              ? password
              : encrypt.apply(password);
        };
    return (isDeclared || Passwords.isSecret(key)) && !REFERENCE.matcher(value).find()
        ? unlessReference.apply(value)
        : Passwords.replace(value, unlessReference);
  }

  /** The config as it may be printed. */
  public static Map<String, String> shown(Map<String, String> config) {
    Map<String, String> shown = new TreeMap<>(config);
    shown.replaceAll(
        (key, value) ->
            value.startsWith(ConnectApi.ENCRYPTED)
                ? Passwords.HIDDEN
                : REFERENCE.matcher(value).matches() ? value : Passwords.hide(key, value));
    return shown;
  }

  private static String fullClassName(String given, Set<String> installed) {
    if (given.isEmpty()) {
      throw new IllegalArgumentException(
          "the config has no " + CLASS + "; for examples: millrace connectors create --help");
    }
    List<String> matches =
        installed.stream()
            .filter(
                name ->
                    ("." + name).endsWith("." + given)
                        || ("." + name).endsWith("." + given + "Connector"))
            .toList();
    if (matches.size() > 1) {
      throw new IllegalArgumentException(CLASS + " is " + given + "; choose one of " + matches);
    }
    if (matches.isEmpty()) {
      throw new ConnectFailure(
          "no installed plugin has the connector "
              + given
              + (installed.isEmpty() ? "" : "; there are " + String.join(", ", installed)),
          installHint(given));
    }
    return matches.get(0);
  }

  private static String installHint(String connectorClass) {
    return "Install it on each worker: millrace connect install "
        + KnownPlugin.providing(connectorClass)
            .map(KnownPlugin::shortName)
            .orElse("COORDINATES-OR-ARCHIVE");
  }
}

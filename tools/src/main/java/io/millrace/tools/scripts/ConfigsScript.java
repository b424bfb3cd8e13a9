package io.millrace.tools.scripts;

import io.millrace.tools.cli.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code kafka-configs}, which covers three subjects: configs, quotas and passwords. Pure. */
final class ConfigsScript {
  private static final Map<String, String> OPTION_BY_TYPE =
      Map.of(
          "topics", "--topic",
          "brokers", "--broker",
          "broker-loggers", "--broker-logger",
          "groups", "--group",
          "users", "--user",
          "clients", "--client",
          "ips", "--ip");

  private static final List<String> QUOTA_TYPES = List.of("users", "clients", "ips");

  /** A value with commas is in brackets. */
  private static final Pattern ENTRY =
      Pattern.compile("\\G\\s*([^=,\\s]+)=(?:\\[(.*?)]|([^,]*))(?:,|$)");

  private static final Pattern CREDENTIAL =
      Pattern.compile("(?:iterations=\\d+,)?password=(.+?)(?:,iterations=\\d+)?");

  private ConfigsScript() {}

  static List<String> translate(Arguments arguments) {
    boolean alters = arguments.takeAction("--describe", "--alter").equals("alter");
    arguments.replace("--entity-default", "--entity-name", "<default>");
    if (!alters && arguments.has("--entity-type") && !arguments.has("--entity-name")) {
      return describe(arguments, QUOTA_TYPES.containsAll(arguments.takeAll("--entity-type")));
    }
    translateEntities(arguments);
    boolean isQuota =
        Stream.of("--user", "--client", "--ip")
            .anyMatch(option -> arguments.has(option) || arguments.has(option + "-defaults"));
    if (!alters) {
      return describe(arguments, isQuota);
    }
    Map<String, String> added = entries(String.join(",", arguments.takeAll("--add-config")));
    if (added.keySet().stream().anyMatch(ConfigsScript::isScram)) {
      return arguments.after(AdminCalls.SET_PASSWORD, "--password=" + password(added));
    }
    if (isQuota && added.isEmpty() && arguments.has("--delete-config")) {
      arguments.takeAll("--delete-config").forEach(keys -> arguments.add(keys.split(",", -1)));
      return arguments.after("quotas", "remove");
    }
    added.forEach((key, value) -> arguments.add(key + "=" + value));
    return isQuota ? arguments.after("quotas", "set") : arguments.after("configs", "alter");
  }

  private static List<String> describe(Arguments arguments, boolean isQuota) {
    return isQuota ? arguments.after("quotas", "list") : arguments.after("configs", "describe");
  }

  /** As in Kafka, the first type belongs to the first name, and so on. */
  private static void translateEntities(Arguments arguments) {
    List<String> types = arguments.takeAll("--entity-type");
    List<String> names = arguments.takeAll("--entity-name");
    if (types.size() != names.size()) {
      throw CommandFailure.usage("each --entity-type needs an --entity-name or --entity-default");
    }
    for (int i = 0; i < types.size(); i++) {
      String option = OPTION_BY_TYPE.get(types.get(i));
      if (option == null) {
        throw CommandFailure.usage(
            "--entity-type is '"
                + types.get(i)
                + "', expected one of "
                + OPTION_BY_TYPE.keySet().stream().sorted().toList());
      }
      if (names.get(i).equals("<default>")) {
        arguments.add(option + "-defaults");
      } else {
        arguments.add(option, names.get(i));
      }
    }
  }

  /** Errors do not quote the text, which can have a password. */
  private static Map<String, String> entries(String text) {
    Map<String, String> entries = new LinkedHashMap<>();
    Matcher entry = ENTRY.matcher(text);
    for (int end = 0; end < text.length(); end = entry.end()) {
      if (!entry.find()) {
        throw CommandFailure.usage("--add-config must have the form KEY=VALUE,KEY=[VALUE,VALUE]");
      }
      entries.put(entry.group(1), entry.group(2) != null ? entry.group(2) : entry.group(3));
    }
    return entries;
  }

  private static boolean isScram(String key) {
    return key.startsWith("SCRAM-SHA-");
  }

  private static String password(Map<String, String> added) {
    List<String> passwords = new ArrayList<>();
    added.forEach(
        (key, value) -> {
          Matcher credential = CREDENTIAL.matcher(value);
          if (!isScram(key) || !credential.matches()) {
            throw CommandFailure.usage(
                "to set a password, --add-config must have only SCRAM-SHA-N=[password=PASSWORD]");
          }
          passwords.add(credential.group(1));
        });
    if (passwords.stream().distinct().count() > 1) {
      throw CommandFailure.usage("give the same password for both SCRAM mechanisms");
    }
    return passwords.get(0);
  }
}

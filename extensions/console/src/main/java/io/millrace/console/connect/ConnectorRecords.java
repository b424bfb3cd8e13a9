package io.millrace.console.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.client.report.Passwords;
import io.millrace.client.report.RootCause;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The formats of Kafka Connect's status and config topics. Other records are ignored. Pure. */
final class ConnectorRecords {
  static final String CONFIG = "connector-";

  private static final String ENCRYPTED = "${millrace:encrypted:";
  private static final String STATUS = "status-connector-";
  private static final Pattern TASK = Pattern.compile("status-task-(.+)-(\\d{1,9})");
  private static final Pattern TOPIC = Pattern.compile("status-topic-([^:]+):connector-(.+)");
  private static final JsonMapper JSON = new JsonMapper();

  private ConnectorRecords() {}

  static Map<String, String> status(String key, byte[] value) {
    if (TOPIC.matcher(key).matches()) {
      return Map.of("state", "used");
    }
    JsonNode status = parse(value);
    if (!status.hasNonNull("state")) {
      return Map.of();
    }
    return Map.of(
        "state",
        status.path("state").asText().toLowerCase(Locale.ROOT),
        "worker",
        status.path("worker_id").asText(""),
        "error",
        RootCause.of(status.path("trace").asText("")));
  }

  static Map<String, String> config(String key, byte[] value) {
    Map<String, String> settings = new TreeMap<>();
    if (key.startsWith(CONFIG)) {
      for (var setting : parse(value).path("properties").properties()) {
        String text = setting.getValue().asText("");
        settings.put(
            setting.getKey(),
            text.startsWith(ENCRYPTED) ? Passwords.HIDDEN : Passwords.hide(setting.getKey(), text));
      }
    }
    return settings;
  }

  /**
   * @param statuses what {@link #status} returned for each key
   */
  static List<Connector> connectors(
      String group, boolean hasWorkers, Map<String, Map<String, String>> statuses) {
    Map<String, SortedMap<Integer, Connector.Task>> tasks = new HashMap<>();
    Map<String, Set<String>> topics = new HashMap<>();
    Map<String, Connector.Task> connectors = new TreeMap<>();
    statuses.forEach(
        (key, status) -> {
          Matcher task = TASK.matcher(key);
          Matcher topic = TOPIC.matcher(key);
          if (task.matches()) {
            int id = Integer.parseInt(task.group(2));
            tasks
                .computeIfAbsent(task.group(1), name -> new TreeMap<>())
                .put(id, task(id, status, hasWorkers));
          } else if (topic.matches()) {
            topics.computeIfAbsent(topic.group(2), name -> new TreeSet<>()).add(topic.group(1));
          } else if (key.startsWith(STATUS)) {
            connectors.put(key.substring(STATUS.length()), task(-1, status, hasWorkers));
          }
        });
    List<Connector> all = new ArrayList<>();
    connectors.forEach(
        (name, own) -> {
          var its = List.copyOf(tasks.getOrDefault(name, new TreeMap<>()).values());
          // Kafka Connect calls a connector running even if its tasks have failed or have no
          // worker.
          Connector.Task worst =
              !own.state().equals("running")
                  ? own
                  : its.stream()
                      .filter(task -> !task.state().equals("running"))
                      .max(Comparator.comparing(task -> task.state().equals("failed")))
                      .orElse(own);
          all.add(
              new Connector(
                  group,
                  name,
                  its.isEmpty() && own.state().equals("running") ? "no_tasks" : worst.state(),
                  worst.error(),
                  its,
                  List.copyOf(topics.getOrDefault(name, Set.of()))));
        });
    return all;
  }

  /**
   * Builds a task from its last status. The stored state is ignored if no worker is running,
   * because a killed worker cannot update it.
   */
  private static Connector.Task task(int id, Map<String, String> status, boolean hasWorkers) {
    String error = status.getOrDefault("error", "");
    return new Connector.Task(
        id,
        hasWorkers ? status.getOrDefault("state", "") : "no_worker",
        status.getOrDefault("worker", ""),
        error.isEmpty() ? null : error);
  }

  private static JsonNode parse(byte[] value) {
    try {
      return JSON.readTree(value);
    } catch (IOException notJson) {
      return MissingNode.getInstance();
    }
  }
}

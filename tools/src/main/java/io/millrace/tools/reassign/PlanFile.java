package io.millrace.tools.reassign;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.client.TopicPartition;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The JSON format of Kafka's reassignment files: {@code
 * {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2]}]}}. Pure.
 */
final class PlanFile {

  private static final String ANY_DIRECTORY = "any";

  private PlanFile() {}

  /** The value to print as JSON. */
  static Map<String, Object> json(Map<TopicPartition, List<Integer>> targets) {
    List<Map<String, Object>> partitions = new ArrayList<>();
    new TreeMap<>(targets)
        .forEach(
            (partition, replicas) -> {
              Map<String, Object> one = new LinkedHashMap<>();
              one.put("topic", partition.topic());
              one.put("partition", partition.partition());
              one.put("replicas", replicas);
              partitions.add(one);
            });
    Map<String, Object> plan = new LinkedHashMap<>();
    plan.put("version", 1);
    plan.put("partitions", partitions);
    return plan;
  }

  /**
   * Reads a plan. The plan for a balanced cluster is empty.
   *
   * @param name names the source in messages
   * @throws CommandFailure if it is not a plan
   */
  static Map<TopicPartition, List<Integer>> read(Reader text, String name) {
    Map<TopicPartition, List<Integer>> targets = new TreeMap<>();
    boolean hasList = false;
    try (JsonParser json =
        new JsonFactory()
            .createParser(text)
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)) {
      json.nextToken();
      expect(json, JsonToken.START_OBJECT, "an object");
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String field = json.currentName();
        JsonToken value = json.nextToken();
        if (field.equals("version") && (!value.isNumeric() || json.getIntValue() != 1)) {
          throw new IllegalArgumentException("the version is " + found(json) + ", expected 1");
        } else if (field.equals("partitions")) {
          expect(json, JsonToken.START_ARRAY, "a list in 'partitions'");
          hasList = true;
          while (json.nextToken() != JsonToken.END_ARRAY) {
            expect(json, JsonToken.START_OBJECT, "objects in 'partitions'");
            readPartition(json, targets);
          }
        } else {
          json.skipChildren();
        }
      }
      // Kafka's tool prints the current and the proposed plan, one after the other.
      if (json.nextToken() != null) {
        throw new IllegalArgumentException(
            "more follows in line " + json.currentLocation().getLineNr() + "; keep only one plan");
      }
    } catch (IOException | IllegalArgumentException e) {
      String reason = e.getMessage() == null ? e.toString() : e.getMessage().split("\n", 2)[0];
      if (e instanceof JsonProcessingException syntax && syntax.getLocation() != null) {
        reason = "line " + syntax.getLocation().getLineNr() + ": " + reason;
      }
      throw new CommandFailure(
          ExitCode.USAGE,
          name + " is not a reassignment plan: " + reason,
          "Create one: millrace reassign plan --json > plan.json");
    }
    if (!hasList) {
      throw new CommandFailure(ExitCode.USAGE, name + " has no partitions", null);
    }
    return targets;
  }

  private static void readPartition(JsonParser json, Map<TopicPartition, List<Integer>> targets)
      throws IOException {
    String topic = "";
    int partition = -1;
    List<Integer> replicas = new ArrayList<>();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String field = json.currentName();
      json.nextToken();
      switch (field) {
        case "topic" -> {
          expect(json, JsonToken.VALUE_STRING, "a name in 'topic'");
          topic = json.getText();
        }
        case "partition" -> {
          expect(json, JsonToken.VALUE_NUMBER_INT, "a number in 'partition'");
          partition = json.getIntValue();
        }
        case "replicas" -> {
          expect(json, JsonToken.START_ARRAY, "a list in 'replicas'");
          while (json.nextToken() != JsonToken.END_ARRAY) {
            expect(json, JsonToken.VALUE_NUMBER_INT, "broker ids in 'replicas'");
            replicas.add(json.getIntValue());
          }
        }
        case "log_dirs" -> {
          expect(json, JsonToken.START_ARRAY, "a list in 'log_dirs'");
          while (json.nextToken() != JsonToken.END_ARRAY) {
            if (!ANY_DIRECTORY.equals(json.getText())) {
              throw new IllegalArgumentException(
                  "log directory '"
                      + json.getText()
                      + "' cannot be chosen, only 'any'; the broker chooses the directory");
            }
          }
        }
        default -> json.skipChildren();
      }
    }
    if (topic.isEmpty() || partition < 0 || replicas.isEmpty()) {
      throw new IllegalArgumentException(
          "each partition needs 'topic', 'partition' and 'replicas', found topic='"
              + topic
              + "' partition="
              + partition
              + " replicas="
              + replicas);
    }
    if (targets.put(new TopicPartition(topic, partition), replicas) != null) {
      throw new IllegalArgumentException("partition " + topic + "-" + partition + " appears twice");
    }
  }

  private static void expect(JsonParser json, JsonToken wanted, String what) throws IOException {
    if (!json.hasToken(wanted)) {
      throw new IllegalArgumentException(
          "line "
              + json.currentLocation().getLineNr()
              + ": expected "
              + what
              + ", found "
              + found(json));
    }
  }

  private static String found(JsonParser json) throws IOException {
    return json.hasToken(JsonToken.VALUE_STRING)
        ? '"' + json.getText() + '"'
        : Objects.requireNonNullElse(json.getText(), "nothing");
  }
}

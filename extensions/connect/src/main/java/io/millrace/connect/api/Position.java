package io.millrace.connect.api;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * How far a connector has committed its work.
 *
 * @param offsets for people to read; empty if there are none
 * @param isInSnapshot whether Debezium has written a part of a snapshot, which a restart repeats
 */
public record Position(String offsets, boolean isInSnapshot) {
  /** Reads the answer of Connect's REST API. */
  static Position of(JsonNode answer) {
    JsonNode entries = answer.path("offsets");
    return new Position(
        entries.valueStream().map(Position::describe).sorted().collect(joining(", ")),
        entries
            .valueStream()
            .map(entry -> entry.path("offset"))
            .anyMatch(
                offset ->
                    offset.path("snapshot").asText().matches("INITIAL|true")
                        && !offset.path("snapshot_completed").asBoolean()
                        && !offset.path("last_snapshot_record").asBoolean()));
  }

  private static String describe(JsonNode entry) {
    JsonNode offset = entry.path("offset");
    if (offset.has("kafka_offset")) {
      return "offset "
          + offset.path("kafka_offset")
          + " of "
          + entry.at("/partition/kafka_topic").asText()
          + "-"
          + entry.at("/partition/kafka_partition");
    }
    return offset.has("lsn") ? "log position " + offset.path("lsn") : offset.toString();
  }
}

package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectorStatus;
import io.millrace.connect.api.Presets;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.ShellWord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Prints the status of connectors. */
final class StatusText {
  private StatusText() {}

  static Map<String, Object> json(ConnectorStatus status) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", status.name());
    json.put("type", status.type());
    json.put("state", status.state());
    json.put("connector", jsonOf(status.connector()));
    json.put("tasks", status.tasks().stream().map(StatusText::jsonOf).toList());
    return json;
  }

  private static Map<String, Object> jsonOf(ConnectorStatus.Part part) {
    Map<String, Object> json = new LinkedHashMap<>();
    if (part.task() >= 0) {
      json.put("id", part.task());
    }
    json.put("state", part.state());
    json.put("worker", part.worker());
    if (!part.trace().isEmpty()) {
      json.put("cause", part.cause());
      json.put("trace", part.trace());
    }
    return json;
  }

  /** Prints the root cause of each failure, and returns the exit code. */
  static int reportFailures(List<ConnectorStatus> connectors, Console console) {
    List<ConnectorStatus.Part> failed =
        connectors.stream().flatMap(ConnectorStatus::failed).toList();
    failed.forEach(part -> console.say("FAILED " + part.title() + ": " + part.cause()));
    failed.stream()
        .flatMap(part -> Stream.of(remedy(part), outlook(part)))
        .filter(advice -> !advice.isEmpty())
        .distinct()
        .forEach(advice -> console.say("  " + advice));
    return failed.isEmpty() ? ExitCode.OK : ExitCode.NOT_HEALTHY;
  }

  private static String outlook(ConnectorStatus.Part part) {
    return part.givenUp()
        .map(
            reason ->
                reason
                    + " When the cause is fixed: millrace connectors restart "
                    + ShellWord.of(part.name()))
        .orElse(
            part.isStalled()
                ? ""
                : "The worker tries again at least once a minute, unless a record is the cause.");
  }

  /** Empty if the cause is all that is known. */
  static String remedy(ConnectorStatus.Part part) {
    String update = "millrace connectors update " + ShellWord.of(part.name());
    if (part.trace().contains("JsonConverter with schemas.enable")) {
      return "To read plain JSON: "
          + update
          + " --set key.converter.schemas.enable=false --set value.converter.schemas.enable=false";
    }
    if (part.cause().contains("--rows")) {
      return "";
    }
    if (part.trace().contains("RecordTooLargeException")) {
      return "Raise the topic's max.message.bytes, and then: "
          + update
          + " --set "
          + Presets.REQUEST_BYTES
          + "=BYTES";
    }
    if (part.cause().contains("is trying to read change stream")) {
      return "The database no longer has the changes that come next. To read the tables again: millrace connectors offsets "
          + ShellWord.of(part.name())
          + " --reset --execute";
    }
    // A value with a schema id starts with zero bytes, which the JSON parser takes for UTF-32.
    if (part.trace().contains("JsonConverter.toConnectData") && part.cause().contains("UTF-32")) {
      return "The record is not JSON. If the topic holds Avro: "
          + update
          + " --avro. Otherwise, --dead-letter TOPIC puts such records into a topic.";
    }
    if (part.trace().contains("WorkerSinkTask.convertAndTransformRecord")
        || part.cause().startsWith("SQLDataException: cannot write the record")) {
      return "To put such records into a topic and go on: " + update + " --dead-letter TOPIC";
    }
    if (part.trace().contains("Failed to find any class")) {
      return "Install its plugin on worker " + part.worker() + " with 'millrace connect install'.";
    }
    if (part.cause().contains("password authentication failed")) {
      return "To change the password: " + update + " --password-file FILE";
    }
    if (part.cause().contains("No table filters found")) {
      return "The database has no such table. To name another: "
          + update
          + " --set table.include.list=SCHEMA.TABLE";
    }
    return "";
  }
}

package io.millrace.tools.metadata;

import io.millrace.client.MetadataEntry;
import io.millrace.tools.cli.Console;
import io.millrace.tools.output.Json;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prints entries of the metadata store and their changes. */
final class EntryText {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);

  private EntryText() {}

  /** Whether this entry only counts the omitted changes of a large revision. */
  static boolean isCount(MetadataEntry change) {
    return change.key().isEmpty();
  }

  /** Two lines: who asked for what, and what it changed. */
  static void print(Console console, MetadataEntry change) {
    if (console.json()) {
      console.printJson(json(change));
      return;
    }
    if (isCount(change)) {
      console.say("    and " + change.difference() + " in revision " + change.revision());
      return;
    }
    String time = TIME.format(Instant.ofEpochMilli(change.timeMs()).atZone(ZoneId.systemDefault()));
    console.say(
        change.revision() + "  " + time + "  " + change.operation() + " by " + change.actor());
    console.say("    " + change.key() + "  " + change.difference());
  }

  static Map<String, Object> json(MetadataEntry entry) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("revision", entry.revision());
    line.put("key", entry.key());
    line.put("value", raw(entry.value()));
    if (entry.timeMs() > 0) {
      line.put("before", raw(entry.before()));
      line.put("time", Instant.ofEpochMilli(entry.timeMs()).toString());
      line.put("actor", entry.actor());
      line.put("operation", entry.operation());
    }
    return line;
  }

  private static Json.Raw raw(@Nullable String json) {
    return new Json.Raw(json == null ? "null" : json);
  }
}

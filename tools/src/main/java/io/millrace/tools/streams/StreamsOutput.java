package io.millrace.tools.streams;

import io.millrace.client.report.StreamsReport;
import io.millrace.tools.groups.Ages;
import io.millrace.tools.output.Table;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Formats the parts of a report. Pure. */
final class StreamsOutput {
  private StreamsOutput() {}

  static Table summaries(List<StreamsReport> reports) {
    Table table =
        new Table("APPLICATION", "STATE", "PROTOCOL", ">INSTANCES", ">TASKS", ">LAG", ">BEHIND");
    for (StreamsReport report : reports) {
      var one = report.summary();
      table.row(
          one.id(),
          one.state().replace('_', ' '),
          one.protocol(),
          one.instances(),
          one.tasks(),
          number(one.lag()),
          age(one.lagMs()));
    }
    return table;
  }

  static String number(@Nullable Number value) {
    return Objects.toString(value, "-");
  }

  static String age(@Nullable Long millis) {
    return millis == null ? "-" : Ages.text(millis);
  }

  /** Turns records into maps, so that the JSON has the same fields as that of the HTTP API. */
  static @Nullable Object json(@Nullable Object value) {
    if (value instanceof List<?> items) {
      return items.stream().map(StreamsOutput::json).toList();
    }
    if (!(value instanceof Record)) {
      return value;
    }
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (RecordComponent field : value.getClass().getRecordComponents()) {
      try {
        fields.put(field.getName(), json(field.getAccessor().invoke(value)));
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + field, e);
      }
    }
    return fields;
  }
}

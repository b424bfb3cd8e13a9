package io.millrace.connect.hosted;

import io.millrace.connect.ConnectFailure;
import io.millrace.connect.api.ConfigCheck;
import io.millrace.connect.api.Presets;
import io.millrace.connect.api.Review;
import io.millrace.connect.api.SqlNames;
import io.millrace.connect.postgres.SinkCheck;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.KafkaException;

/** Finds the sinks that write to the same PostgreSQL table, however they spell its address. */
final class SharedTables {
  private SharedTables() {}

  /**
   * @param sink a resolved config
   * @param others stored configs
   */
  static List<Map<String, String>> writers(
      Map<String, String> sink, List<Map<String, String>> others, Review review) {
    List<Map<String, String>> writers = new ArrayList<>();
    for (Map<String, String> other : others) {
      try {
        // Compare the names first, so that unrelated databases need not be reachable.
        if (bareNames(other).stream().anyMatch(bareNames(sink)::contains)
            && tableIds(Host.current().resolve(other)).stream()
                .anyMatch(tableIds(sink)::contains)) {
          writers.add(other);
        }
      } catch (SQLException | KafkaException e) {
        if (Objects.equals(other.get("connection.url"), sink.get("connection.url"))) {
          writers.add(other);
        } else {
          review
              .warnings()
              .add(
                  "cannot check whether "
                      + other.get("name")
                      + " writes to the same table: "
                      + Host.current().secrets().hide(ConnectFailure.causeOf(e)));
        }
      }
    }
    return writers;
  }

  private static Set<String> tableIds(Map<String, String> sink) throws SQLException {
    Set<String> ids = new HashSet<>();
    if (sink.getOrDefault("connection.url", "").startsWith("jdbc:postgresql:")) {
      try (Connection connection = JdbcProbe.ofResolved(sink).connect()) {
        for (String table : tables(sink)) {
          SinkCheck.tableId(connection, table).ifPresent(ids::add);
        }
      }
    }
    return ids;
  }

  private static List<String> bareNames(Map<String, String> sink) {
    return tables(sink).stream()
        .map(table -> SqlNames.id(table).replaceFirst(".*\\.", "").toLowerCase(Locale.ROOT))
        .toList();
  }

  /** Debezium's sink can name its tables after its topics. */
  private static List<String> tables(Map<String, String> sink) {
    if (!Presets.isTableSink(sink.getOrDefault(ConfigCheck.CLASS, ""))) {
      return List.of();
    }
    String format =
        sink.getOrDefault(
            "collection.name.format", sink.getOrDefault("table.name.format", "${topic}"));
    return format.contains("${topic}")
        ? Topics.of(sink).stream()
            .map(topic -> format.replace("${topic}", topic.replace('.', '_')))
            .toList()
        : List.of(format);
  }
}

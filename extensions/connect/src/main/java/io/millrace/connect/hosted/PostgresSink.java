package io.millrace.connect.hosted;

import io.millrace.connect.ConnectDirectory;
import io.millrace.connect.postgres.OffsetTable;
import io.millrace.connect.postgres.SinkConfig;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkConnector;

/**
 * Writes rows to a PostgreSQL table. Its settings have the names that Debezium's JDBC sink uses.
 */
public final class PostgresSink extends SinkConnector {
  static final String NEW_TOPIC_BYTES = "new.topic.max.message.bytes";

  private Map<String, String> settings = Map.of();

  @Override
  public ConfigDef config() {
    return new ConfigDef()
        .define("connection.url", Type.STRING, Importance.HIGH, "The JDBC URL.")
        .define("connection.username", Type.STRING, Importance.HIGH, "The user.")
        .define("connection.password", Type.PASSWORD, "", Importance.HIGH, "The password.")
        .define("collection.name.format", Type.STRING, Importance.HIGH, "The table.")
        .define("insert.mode", Type.STRING, "insert", Importance.HIGH, "insert or upsert.")
        .define(
            "primary.key.mode", Type.STRING, "none", Importance.HIGH, "record_key or record_value.")
        .define("primary.key.fields", Type.STRING, "", Importance.HIGH, "The key's columns.")
        .define("delete.enabled", Type.BOOLEAN, false, Importance.HIGH, "Apply tombstones.")
        .define(
            "truncate.enabled",
            Type.BOOLEAN,
            false,
            Importance.HIGH,
            "Empty the table for a TRUNCATE or a new snapshot of the source.")
        .define(
            OffsetTable.SETTING,
            Type.STRING,
            OffsetTable.DEFAULT_NAME,
            Importance.LOW,
            "Where a sink without a key keeps its offsets, in the schema of its table; empty for nowhere.")
        .define(
            NEW_TOPIC_BYTES,
            Type.INT,
            null,
            Importance.LOW,
            "Create a missing topic with one partition and this limit.")
        .define(
            "check.types",
            Type.BOOLEAN,
            true,
            Importance.LOW,
            "Refuse a copy whose values could differ from the source's.")
        .define(
            SinkConfig.CHECK_TRIGGERS,
            Type.BOOLEAN,
            true,
            Importance.LOW,
            "Refuse a copy that has triggers, rules or foreign keys.");
  }

  @Override
  public void start(Map<String, String> given) {
    settings = given;
    String recordLimit = given.get(NEW_TOPIC_BYTES);
    if (recordLimit != null) {
      // An empty table has no topic yet, and our consumer would create it with the broker's
      // defaults.
      try (Topics topics = new Topics()) {
        Topics.of(given)
            .forEach(topic -> topics.create(topic, Map.of("max.message.bytes", recordLimit)));
      }
    }
  }

  @Override
  public Class<PostgresSinkTask> taskClass() {
    return PostgresSinkTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    return Collections.nCopies(maxTasks, settings);
  }

  /** Whoever moves the offsets back wants the records to be written again. */
  @Override
  public boolean alterOffsets(Map<String, String> given, Map<TopicPartition, Long> offsets) {
    SinkConfig config = SinkConfig.of(given);
    if (config.keepsOffsets()) {
      try (Connection connection = JdbcProbe.ofResolved(given).connect()) {
        Optional<OffsetTable> table = OffsetTable.of(connection, config);
        if (table.isPresent()) {
          table.get().forget(given.getOrDefault("name", ""));
        }
      } catch (SQLException e) {
        throw new ConnectException("cannot remove the offsets from the database", e);
      }
    }
    return true;
  }

  @Override
  public void stop() {}

  @Override
  public String version() {
    return ConnectDirectory.RUNTIME_VERSION;
  }
}

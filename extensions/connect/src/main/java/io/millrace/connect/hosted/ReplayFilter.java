package io.millrace.connect.hosted;

import io.millrace.connect.postgres.OffsetTable;
import io.millrace.connect.postgres.SinkConfig;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leaves out the records that a sink wrote before a crash, and that Connect delivers again. */
final class ReplayFilter {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayFilter.class);

  private final String connector;
  private final @Nullable OffsetTable table;
  private final Map<String, String> topicIds = new HashMap<>();

  ReplayFilter(Connection connection, Map<String, String> settings) throws SQLException {
    connector = settings.getOrDefault("name", "");
    OffsetTable found = OffsetTable.of(connection, SinkConfig.of(settings)).orElse(null);
    Optional<String> problem = found == null ? Optional.empty() : found.problem();
    problem.ifPresent(text -> LOG.warn("connector {}: {}", connector, text));
    table = problem.isEmpty() ? found : null;
    if (table != null) {
      table.createIfMissing();
    }
  }

  /** Returns the new records, and notes them as written in the connection's transaction. */
  List<SinkRecord> claim(List<SinkRecord> records) throws SQLException {
    if (table == null) {
      return records;
    }
    Map<TopicPartition, OffsetTable.Written> ends = new HashMap<>();
    List<SinkRecord> fresh = new ArrayList<>();
    for (SinkRecord record : records) {
      TopicPartition partition =
          new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
      OffsetTable.Written end = ends.get(partition);
      if (end == null) {
        end = table.lock(connector, topicId(partition), partition.partition());
      }
      long timestamp = Objects.requireNonNullElse(record.timestamp(), -1L);
      // A log that has lost its end, as in a restore, gives old offsets to newer records.
      if (record.originalKafkaOffset() > end.offset() || timestamp > end.timestamp()) {
        fresh.add(record);
        end =
            new OffsetTable.Written(
                record.originalKafkaOffset(), Math.max(timestamp, end.timestamp()));
      }
      ends.put(partition, end);
    }
    for (var end : ends.entrySet()) {
      table.store(connector, topicId(end.getKey()), end.getKey().partition(), end.getValue());
    }
    if (fresh.size() < records.size()) {
      LOG.warn(
          "connector {} skips {} records that it has already written",
          connector,
          records.size() - fresh.size());
    }
    return fresh;
  }

  private String topicId(TopicPartition partition) {
    return topicIds.computeIfAbsent(
        partition.topic(),
        name -> {
          try (Topics topics = new Topics()) {
            return topics.id(name);
          }
        });
  }
}

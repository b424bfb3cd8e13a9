package io.millrace.connect.postgres;

import io.millrace.connect.api.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Keeps the offsets of a sink beside its table, so that one transaction commits rows and offsets.
 * Only a sink without a key needs that.
 */
public final class OffsetTable {
  public static final String SETTING = "offsets.table";
  public static final String DEFAULT_NAME = "millrace_offsets";

  private static final String KEY = "connector, target, topic_id, partition";

  private final Catalog catalog;
  private final Relation target;
  private final String sql;

  /** The offset of the last written record of a partition, and the highest timestamp up to it. */
  public record Written(long offset, long timestamp) {}

  private OffsetTable(Catalog catalog, Relation target, String name) {
    this.catalog = catalog;
    this.target = target;
    this.sql = SqlNames.quote(target.schema()) + "." + SqlNames.quote(name);
  }

  /** Empty if the sink keeps no offsets, or its table is missing. */
  public static Optional<OffsetTable> of(Connection connection, SinkConfig config)
      throws SQLException {
    Catalog catalog = new Catalog(connection);
    return config.keepsOffsets()
        ? catalog
            .find(config.table())
            .map(target -> new OffsetTable(catalog, target, config.offsetTable()))
        : Optional.empty();
  }

  /** Empty if the user may write to the table, or create it. */
  public Optional<String> problem() throws SQLException {
    boolean exists = exists();
    boolean isAllowed =
        exists
            ? catalog.holds(
                "bool_and(has_table_privilege(?, p)) FROM unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p",
                sql)
            : catalog.holds("has_schema_privilege(?, 'CREATE')", target.schema());
    return isAllowed
        ? Optional.empty()
        : Optional.of(
            "a crash can repeat rows, because this user cannot keep offsets in "
                + sql
                + ". Give --key, or grant "
                + (exists ? "ALL on that table" : "CREATE on that schema"));
  }

  public void createIfMissing() throws SQLException {
    if (!exists()) {
      catalog.execute(
          "CREATE TABLE IF NOT EXISTS "
              + sql
              + " (connector text, target oid, topic_id text, partition int, last_offset bigint, max_timestamp bigint, PRIMARY KEY ("
              + KEY
              + "))");
    }
  }

  /** The lock lasts until the commit, so a task and its replacement cannot both write a record. */
  public Written lock(String connector, String topicId, int partition) throws SQLException {
    return catalog
        .query(
            "INSERT INTO "
                + sql
                + " VALUES (?, ?::oid, ?, ?, -1, -1) ON CONFLICT ("
                + KEY
                + ") DO UPDATE SET partition = excluded.partition RETURNING last_offset, max_timestamp",
            row -> new Written(row.getLong(1), row.getLong(2)),
            connector,
            target.oid(),
            topicId,
            partition)
        .get(0);
  }

  public void store(String connector, String topicId, int partition, Written written)
      throws SQLException {
    catalog.execute(
        "UPDATE "
            + sql
            + " SET last_offset = ?, max_timestamp = ? WHERE ("
            + KEY
            + ") = (?, ?::oid, ?, ?)",
        written.offset(),
        written.timestamp(),
        connector,
        target.oid(),
        topicId,
        partition);
  }

  public void forget(String connector) throws SQLException {
    if (exists() && problem().isEmpty()) {
      catalog.execute(
          "DELETE FROM " + sql + " WHERE connector = ? AND target = ?::oid",
          connector,
          target.oid());
    }
  }

  private boolean exists() throws SQLException {
    return catalog.find(sql).isPresent();
  }
}

package io.millrace.connect.postgres;

import io.millrace.connect.api.SqlNames;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Queries PostgreSQL's system tables. */
final class Catalog {
  private static final int TIMEOUT_SECONDS = 10;

  private static final String RELATIONS =
      """
      SELECT c.oid, nspname, relname, format('%I.%I', nspname, relname), relkind, relpersistence = 'p', relreplident,
        relreplident = 'f' OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate
          AND (relreplident = 'd' AND indisprimary OR relreplident = 'i' AND indisreplident)),
        row_security_active(c.oid), has_any_column_privilege(c.oid, 'SELECT'), pg_has_role(relowner, 'USAGE')
      FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND nspname !~ '^(pg_|information_schema$)'
      """;

  /** Follows each column's type through domains and arrays, and keeps the last step. */
  private static final String COLUMNS =
      """
      WITH RECURSIVE step AS (
        SELECT attrelid, attnum, atttypid AS base, atttypmod AS modifier, false AS is_array, 0 AS depth
        FROM pg_attribute WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped
        UNION ALL
        SELECT attrelid, attnum, CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END,
          greatest(modifier, typtypmod), is_array OR typtype <> 'd', depth + 1
        FROM step JOIN pg_type t ON t.oid = base WHERE typtype = 'd' OR typcategory = 'A')
      SELECT DISTINCT ON (attnum) attname, format_type(atttypid, atttypmod), format_type(atttypid, -1),
        CASE typtype WHEN 'e' THEN 'enum' ELSE typname END, modifier, is_array,
        to_jsonb(a) ->> 'attgenerated' <> '', attidentity = 'a', attnotnull AND NOT atthasdef AND attidentity = ''
      FROM step JOIN pg_attribute a USING (attrelid, attnum) JOIN pg_type t ON t.oid = base
      ORDER BY attnum, depth DESC
      """;

  private final Connection connection;

  /** A unique index on whole columns and all rows. */
  record Key(Set<String> columns, boolean isPrimary, boolean isDeferrable, boolean isIdentity) {}

  /** Reads the current row of a result. */
  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  Catalog(Connection connection) {
    this.connection = connection;
  }

  List<Relation> relations() throws SQLException {
    return relations("ORDER BY 2, 3");
  }

  private List<Relation> relations(String condition, Object... parameters) throws SQLException {
    return query(
        RELATIONS + condition,
        row ->
            new Relation(
                row.getLong(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getString(5).charAt(0),
                row.getBoolean(6),
                row.getString(7).charAt(0),
                row.getBoolean(8),
                row.getBoolean(9),
                row.getBoolean(10),
                row.getBoolean(11)),
        parameters);
  }

  /** Reads the name as SQL does. If there is no such table, its letters keep their case. */
  Optional<Relation> find(String name) throws SQLException {
    return relations(
            "AND c.oid = coalesce(to_regclass(?), to_regclass(?))",
            SqlNames.folded(name),
            SqlNames.exact(name))
        .stream()
        .findFirst();
  }

  /** The partitions of a table, or the tables that inherit from it, at any depth. */
  List<Relation> descendants(Relation table) throws SQLException {
    return relations(
        """
        AND c.oid IN (WITH RECURSIVE child(id) AS (
          SELECT inhrelid FROM pg_inherits WHERE inhparent = ?::oid
          UNION SELECT inhrelid FROM pg_inherits JOIN child ON inhparent = id) TABLE child)
        """,
        table.oid());
  }

  boolean hasPublication(String name) throws SQLException {
    return holds("EXISTS (SELECT FROM pg_publication WHERE pubname = ?)", name);
  }

  /** The tables under whose names a publication sends changes. */
  List<Relation> published(String publication) throws SQLException {
    return relations(
        "AND (nspname, relname) IN (SELECT schemaname, tablename FROM pg_publication_tables WHERE pubname = ?)",
        publication);
  }

  List<Column> columns(Relation table) throws SQLException {
    return query(
        COLUMNS,
        row ->
            new Column(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getInt(5),
                row.getBoolean(6),
                row.getBoolean(7),
                row.getBoolean(8),
                row.getBoolean(9)),
        table.oid());
  }

  /** A text that changes whenever a column of the table does. */
  String version(Relation table) throws SQLException {
    return query(
            "SELECT concat(array_agg(xmin ORDER BY attnum)) FROM pg_attribute WHERE attrelid = to_regclass(?)",
            row -> row.getString(1),
            table.sql())
        .get(0);
  }

  List<Key> keys(Relation table) throws SQLException {
    return query(
        """
        SELECT ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1])),
          indisprimary, NOT indimmediate, indisreplident
        FROM pg_index WHERE indrelid = ?::oid AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
        """,
        row ->
            new Key(
                new TreeSet<>(List.of((String[]) row.getArray(1).getArray())),
                row.getBoolean(2),
                row.getBoolean(3),
                row.getBoolean(4)),
        table.oid());
  }

  /** The columns that Debezium puts into the keys of records. */
  Optional<Key> recordKey(Relation table) throws SQLException {
    return keys(table).stream()
        .filter(key -> key.isPrimary() || key.isIdentity())
        .max(Comparator.comparing(Key::isPrimary));
  }

  boolean hasRows(Relation table) throws SQLException {
    return holds("EXISTS (SELECT FROM " + table.sql() + ")");
  }

  boolean holds(String condition, Object... parameters) throws SQLException {
    return query("SELECT " + condition, row -> row.getBoolean(1), parameters).contains(true);
  }

  <T> List<T> query(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      List<T> rows = new ArrayList<>();
      for (ResultSet result = statement.executeQuery(); result.next(); ) {
        rows.add(reader.read(result));
      }
      return rows;
    }
  }

  void execute(String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      statement.execute();
    }
  }

  private static void bind(PreparedStatement statement, Object... parameters) throws SQLException {
    statement.setQueryTimeout(TIMEOUT_SECONDS);
    for (int i = 0; i < parameters.length; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
  }
}

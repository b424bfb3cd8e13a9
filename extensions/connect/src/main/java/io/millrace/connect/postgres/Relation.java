package io.millrace.connect.postgres;

/**
 * A table or a view.
 *
 * @param sql its name with the schema, quoted where SQL needs that
 * @param kind pg_class.relkind
 * @param identity pg_class.relreplident
 * @param hasIdentity whether PostgreSQL allows updates and deletes while the table is published
 * @param hidesRows whether row-level security applies to the current user
 */
record Relation(
    long oid,
    String schema,
    String name,
    String sql,
    char kind,
    boolean isLogged,
    char identity,
    boolean hasIdentity,
    boolean hidesRows,
    boolean isReadable,
    boolean isOwned) {
  /** The name that Debezium's patterns are compared with. */
  String id() {
    return schema + "." + name;
  }

  boolean isPartitioned() {
    return kind == 'p';
  }

  /** Whether PostgreSQL rejects the application's own changes while the table is published. */
  boolean isHarmedByPublishing() {
    return kind == 'r' && isLogged && !hasIdentity;
  }

  String harm() {
    return sql
        + " has no replica identity, so your own UPDATE and DELETE statements fail while it is published. "
        + (identity == 'd' ? "Give it a primary key that is not deferrable, or run" : "Run")
        + ": ALTER TABLE "
        + sql
        + " REPLICA IDENTITY FULL";
  }

  boolean isTable() {
    return kind == 'r' || isPartitioned();
  }
}

package io.millrace.connect.postgres;

import io.millrace.connect.api.Obstacle;
import io.millrace.connect.api.Review;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Keeps a source's replication slot moving, and finds out why it delivers no changes. */
public final class ReplicationSlot {
  public static final String HEARTBEAT_QUERY = "heartbeat.action.query";

  private ReplicationSlot() {}

  /**
   * PostgreSQL sends nothing about other tables, so the source of a quiet table never learns a new
   * position to confirm. A heartbeat therefore writes an empty message to the log once the slot
   * holds a megabyte. The message comes back like a change, and is then dropped.
   */
  static void keepMoving(Catalog catalog, SourceConfig config, Review review) throws SQLException {
    if (config.hasSetting(HEARTBEAT_QUERY + "|lsn.flush.mode")) {
      return;
    }
    if (config.get("heartbeat.interval.ms", "").equals("0")
        || !catalog.holds(
            "NOT pg_is_in_recovery() AND has_function_privilege(oid, 'EXECUTE') FROM pg_proc WHERE prosrc = 'pg_logical_emit_message_text'")
        || !(config.isPreset() || config.hasSetting("heartbeat.interval.ms"))) {
      review
          .warnings()
          .add(
              "PostgreSQL will keep its whole log for as long as these tables do not change. To prevent that, the connector needs heartbeat.interval.ms, a primary server and the right to call pg_logical_emit_message");
      return;
    }
    review
        .additions()
        .put(
            HEARTBEAT_QUERY,
            "SELECT pg_logical_emit_message(true, 'millrace', '') FROM pg_replication_slots WHERE slot_name = '%s' AND pg_current_wal_lsn() - restart_lsn > 1048576"
                .formatted(config.slot()));
    if (!config.hasSetting("message.prefix.include.list")) {
      review.additions().put("message.prefix.exclude.list", "millrace");
    }
  }

  public static Optional<Obstacle> obstacle(Connection connection, SourceConfig config)
      throws SQLException {
    if (!config.streams()) {
      return Optional.empty();
    }
    Catalog catalog = new Catalog(connection);
    String slot = "the replication slot " + config.slot();
    List<String> states =
        catalog.query(
            """
            SELECT CASE WHEN to_jsonb(s) ->> 'wal_status' = 'lost' THEN 'lost' WHEN confirmed_flush_lsn IS NULL THEN 'starting'
              WHEN active THEN 'active' ELSE 'idle' END FROM pg_replication_slots s WHERE slot_name = ?
            """,
            row -> row.getString(1),
            config.slot());
    return switch (states.isEmpty() ? "missing" : states.get(0)) {
      case "lost" ->
          Optional.of(
              new Obstacle(
                  Obstacle.Kind.PERMANENT,
                  "PostgreSQL has given up "
                      + slot
                      + ", so changes are lost; see max_slot_wal_keep_size. To read the tables again, run \""
                      + config.dropSlot()
                      + "\" and then: millrace connectors offsets "
                      + config.name()
                      + " --reset --execute"));
      case "starting" ->
          ifLasting(
              slot + " waits for older transactions to end. Look for them in pg_stat_activity");
      case "missing" -> ifLasting(slot + " does not exist. The worker's log has the reason");
      case "idle" ->
          ifLasting(
              "the task does not read "
                  + slot
                  + ". Look for a lock in pg_stat_activity, and at the worker's log");
      default ->
          config.usesPublication() && config.isPreset()
              ? tableProblem(catalog, config)
              : Optional.empty();
    };
  }

  private static Optional<Obstacle> tableProblem(Catalog catalog, SourceConfig config)
      throws SQLException {
    Set<Relation> published = new HashSet<>();
    for (Relation table : catalog.published(config.publication())) {
      published.add(table);
      if (table.isPartitioned()) {
        published.addAll(catalog.descendants(table));
      }
      if (!config.includes(table)
          && config.publicationMode().equals("filtered")
          && !catalog.holds(
              "EXISTS (SELECT FROM pg_inherits WHERE inhrelid = ?::oid)", table.oid())) {
        return ifLasting(
            "the changes of "
                + table.sql()
                + " are skipped, probably because it was renamed. Correct table.include.list");
      }
    }
    for (Relation table : catalog.relations()) {
      // A published table that only ever gets inserts is in no trouble.
      if (table.isHarmedByPublishing()
          && (published.contains(table)
              ? catalog.holds(
                  "n_tup_upd + n_tup_del > 0 FROM pg_stat_all_tables WHERE relid = ?::oid",
                  table.oid())
              : config.includes(table))) {
        return ifLasting(table.harm());
      }
      if (table.isTable()
          && config.includes(table)
          && !published.contains(table)
          && catalog.descendants(table).stream().noneMatch(config::includes)) {
        return ifLasting(
            "the changes of "
                + table.sql()
                + " are missed, because the publication "
                + config.publication()
                + " lacks it. To get them from now on, run: ALTER PUBLICATION "
                + config.publication()
                + (table.isPartitioned() && published.containsAll(catalog.descendants(table))
                    ? " SET (publish_via_partition_root)"
                    : " ADD TABLE " + table.sql()));
      }
    }
    return published.isEmpty()
        ? ifLasting(
            "the connector's tables no longer exist. Correct table.include.list, or delete the connector")
        : Optional.empty();
  }

  private static Optional<Obstacle> ifLasting(String cause) {
    return Optional.of(new Obstacle(Obstacle.Kind.IF_LASTING, cause));
  }
}

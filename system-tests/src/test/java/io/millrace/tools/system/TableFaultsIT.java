package io.millrace.tools.system;

import static io.millrace.tools.system.ConnectedDatabase.assertOk;
import static io.millrace.tools.system.ConnectedDatabase.assertRefused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.api.Presets;
import io.millrace.tools.CommandNode.Ended;
import io.millrace.tools.cli.ExitCode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connectors for PostgreSQL under kills, bad records and lost slots. */
@Timeout(600)
class TableFaultsIT {
  private static final String QUICK =
      "--rows --wait-s 0 --set heartbeat.interval.ms=200 --set status.update.interval.ms=200";

  @AutoClose private static ConnectedDatabase shop;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    shop = new ConnectedDatabase(directory);
    shop.worker.ok("connect install postgres jdbc");
    shop.startWorker();
  }

  @AfterEach
  void deleteConnectors() throws IOException {
    shop.deleteConnectors();
  }

  @Test
  void quietTable_freesTheLog_andAKillLosesAndRepeatsNothing() throws IOException {
    createWithCopy("quiet");
    shop.sql("CREATE TABLE busy (n int); CREATE TABLE seen (id int, v text)");
    assertOk(shop.source("quiet", "quiet", QUICK));
    shop.awaitSnapshot("quiet");
    writeElsewhereAndAwaitSlot();

    shop.sql("INSERT INTO quiet SELECT generate_series(3, 5000)");
    shop.worker.close();
    shop.sql("INSERT INTO quiet VALUES (0)");
    shop.startWorker();
    writeElsewhereAndAwaitSlot();

    // Without a key, the sink shows every record of the topic.
    assertOk(shop.sink("seen", "quiet.public.quiet", "seen", "--wait-s 0"));
    shop.awaitEqual("quiet", "seen");
    assertThat(shop.node.run("topics list").out()).doesNotContain("quiet.message");
  }

  private static void writeElsewhereAndAwaitSlot() throws IOException {
    String end =
        shop.sql("INSERT INTO busy SELECT generate_series(1, 40000); SELECT pg_current_wal_lsn()");
    shop.await(
        () -> shop.sql("SELECT confirmed_flush_lsn >= '" + end + "' FROM pg_replication_slots"),
        "t");
  }

  @Test
  void lostSlot_isAFailure_andItsRemedyMakesTheCopyEqualAgain() throws IOException {
    createWithCopy("lost");
    assertOk(shop.source("lost", "lost", "--rows --wait-s 0"));
    shop.awaitSnapshot("lost");
    assertOk(
        shop.sink("lost-copy", "lost.public.lost", "lost_copy", "--key id --deletes --wait-s 0"));
    shop.awaitEqual("lost", "lost_copy");

    shop.sql("ALTER SYSTEM SET max_slot_wal_keep_size = 0; SELECT pg_reload_conf()");
    shop.await(
        () ->
            shop.sql(
                    "SELECT pg_switch_wal(); CHECKPOINT; SELECT wal_status FROM pg_replication_slots")
                .endsWith("lost"),
        true);
    shop.sql("ALTER SYSTEM RESET ALL; SELECT pg_reload_conf(); DELETE FROM lost WHERE id = 1");
    String report = shop.worker.awaitFailure("has given up the replication slot");

    shop.sql(report.replaceFirst("(?s).*\"(SELECT .*;)\".*", "$1"));
    shop.worker.ok("connectors offsets lost --reset --execute");
    shop.awaitEqual("lost", "lost_copy");
  }

  @Test
  void sourceBehindAnOpenTransaction_isFailedUntilThatEnds() throws IOException {
    createWithCopy("blocked");
    Process session = shop.database.psql().start();
    try (var input = session.outputWriter(UTF_8)) {
      input.write("BEGIN; SELECT txid_current();\n");
      input.flush();
      assertThat(session.inputReader(UTF_8).readLine()).containsOnlyDigits();
      assertOk(shop.source("blocked", "blocked", "--wait-s 0"));

      shop.worker.awaitFailure("waits for older transactions");
    }

    shop.awaitSnapshot("blocked");
    shop.await(() -> shop.worker.run("connectors list").code(), ExitCode.OK);
  }

  @Test
  void refusedRecords_stopTheirTasksAndAreNamed() throws IOException {
    createWithCopy("docs");
    shop.sql(
        """
        INSERT INTO docs SELECT n, 'a' FROM generate_series(3, 30) n; INSERT INTO docs VALUES (31, repeat('x', 50000));
        INSERT INTO docs SELECT generate_series(32, 60);
        ALTER TABLE docs_copy DROP CONSTRAINT docs_copy_pkey, ADD CHECK (id <> 2)
        """);
    Ended source =
        shop.source(
            "docs",
            "docs",
            "--rows --set max.batch.size=10 --set " + Presets.REQUEST_BYTES + "=40000");
    Ended sink = shop.sink("docs-copy", "docs.public.docs", "docs_copy", "");

    assertThat(List.of(source.code(), sink.code()))
        .as("%s %s", source, sink)
        .containsOnly(ExitCode.NOT_HEALTHY);
    assertThat(sink.out()).contains("the record at offset", "check constraint", "--dead-letter");
    assertThat(shop.worker.awaitFailure("the rows of the snapshot again"))
        .contains("for docs.public.docs with the key {\"id\":31}", "max.message.bytes");
    shop.worker.awaitFailure("failed twice at the same place");

    shop.worker.ok("connectors update docs-copy --dead-letter docs-bad --wait-s 0");
    shop.await(() -> shop.sql("SELECT id FROM docs_copy WHERE id < 5 ORDER BY id"), "1\n3\n4");
  }

  @Test
  void passwordWithAnyCharacters_worksFromAFileAndInAUrl() throws IOException {
    String password = " a${file:b}${c}$1\\'\"%41&;=+#?/@:é表 ";
    createWithCopy("secret");
    shop.sql("DELETE FROM secret");
    shop.sql("CREATE ROLE \"Odd.one\" LOGIN SUPERUSER PASSWORD $p$" + password + "$p$");
    String url = shop.database.url().replace("shop@", "Odd.one@");
    String withPassword =
        url.replace("@", ":" + URLEncoder.encode(password, UTF_8).replace("+", "%20") + "@");

    shop.worker.ok(
        "connectors create secret --wait-s 0 --rows --table secret --from-postgres", withPassword);
    shop.awaitSnapshot("secret");
    shop.worker.ok(
        "connectors create secret-copy --wait-s 0 --topic secret.public.secret --table secret_copy --to-jdbc",
        url,
        "--password-file",
        Files.writeString(shop.directory.resolve("password"), password));
    // The sink is there first, and the topic must still accept large rows.
    shop.await(() -> shop.node.run("topics list").out().contains("secret.public.secret"), true);
    shop.sql("INSERT INTO secret VALUES (3, repeat('x', 2000000))");

    shop.awaitEqual("secret", "secret_copy");
    assertThat(shop.worker.log() + shop.api().config("secret")).doesNotContain("%41&;");
  }

  @Test
  void tableThatTheUserCannotFullyRead_isRefused() throws IOException {
    createWithCopy("guarded");
    shop.sql(
        "ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE ROLE guest LOGIN REPLICATION PASSWORD '"
            + Postgres.PASSWORD
            + "'");

    assertThat(shop.source("guarded", "guarded", "--set database.user=guest").err())
        .contains("row-level security", "needs SELECT", "only by its owner");
  }

  @Test
  void eventSourceOfTheFirstRelease_getsSafeguards_butCannotFeedACopy() throws IOException {
    createWithCopy("early");
    Map<String, String> config =
        Presets.fromPostgres("early", shop.database.url(), List.of("early"), false);
    config
        .keySet()
        .removeAll(List.of(Presets.REQUEST_BYTES, Presets.TOPIC_BYTES, "database.options"));
    config.put("name", "early");
    config.put("database.password", Postgres.PASSWORD);
    shop.api().create("early", config, "RUNNING");

    shop.await(
        () ->
            shop.api()
                .config("early")
                .keySet()
                .containsAll(
                    List.of(
                        "heartbeat.action.query",
                        "max.queue.size.in.bytes",
                        "snapshot.fetch.size")),
        true);
    assertRefused(
        shop.sink("early-copy", "early.public.early", "early_copy", "--key id --deletes"),
        "Create its source with --rows");

    shop.await(() -> shop.sql("SELECT active FROM pg_replication_slots"), "t");

    shop.sql("UPDATE early SET v = 'a'; ALTER TABLE early DROP CONSTRAINT early_pkey");
    shop.await(
        () -> shop.api().obstacle(config).orElseThrow().cause().contains("no replica identity"),
        true);
    shop.sql("ALTER TABLE early RENAME TO late");
    shop.await(() -> shop.api().obstacle(config).orElseThrow().cause().contains("renamed"), true);
  }

  @Test
  void wideRows_areFetchedInSmallNumbers() throws IOException {
    createWithCopy("wide");
    shop.sql("UPDATE wide SET v = repeat('x', 2000000)");

    assertThat(shop.source("wide", "wide", "--dry-run").out())
        .containsPattern("snapshot.fetch.size +8\\s");
  }

  private static void createWithCopy(String table) throws IOException {
    shop.sql(
        "CREATE TABLE %s (id int PRIMARY KEY, v text); CREATE TABLE %1$s_copy (LIKE %1$s INCLUDING ALL); INSERT INTO %1$s VALUES (1), (2)"
            .formatted(table));
  }
}

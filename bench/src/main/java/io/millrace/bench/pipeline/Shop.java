package io.millrace.bench.pipeline;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;

/** A temporary database for the orders and totals of one pipeline. Every order costs one cent. */
public final class Shop {
  private final String name = "bench_" + Long.toHexString(ThreadLocalRandom.current().nextLong());
  private final URI server;
  private final Path passwordFile;
  private final Connection owner;
  private final Connection connection;

  public Shop(URI server, Path passwordFile) throws IOException, SQLException {
    this.server = server;
    this.passwordFile = passwordFile.toAbsolutePath();
    this.owner = connect(server.getPath());
    execute(owner, "CREATE DATABASE " + name);
    this.connection = connect("/" + name);
  }

  private Connection connect(String path) throws IOException, SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://" + server.getHost() + ":" + server.getPort() + path,
        server.getUserInfo(),
        Files.readString(passwordFile).strip());
  }

  String name() {
    return name;
  }

  /** The arguments that follow {@code --from-postgres} or {@code --to-jdbc}. */
  String[] login() {
    return new String[] {
      server.resolve("/" + name).toString(), "--password-file", passwordFile.toString()
    };
  }

  void createTables(Path schema) throws IOException, SQLException {
    execute(connection, Files.readString(schema));
  }

  /** Commits orders in one transaction, for up to 100 customers in turn. */
  void place(int orders) throws SQLException {
    execute(
        connection,
        "INSERT INTO orders (customer, cents) SELECT 'c' || i % 100, 1 FROM generate_series(1, "
            + orders
            + ") i");
  }

  /** The number of orders that have reached the totals. */
  long counted() throws SQLException {
    try (var query = connection.prepareStatement("SELECT sum(cents) FROM totals");
        var rows = query.executeQuery()) {
      return rows.next() ? rows.getLong(1) : 0;
    }
  }

  /**
   * Drops the database. Its sessions are ended first, so that the replication slot is dropped too.
   */
  void drop() throws SQLException {
    try (owner) {
      connection.close();
      execute(
          owner,
          "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = '"
              + name
              + "'");
      execute(owner, "DROP DATABASE " + name);
    }
  }

  private static void execute(Connection on, String sql) throws SQLException {
    try (var statement = on.createStatement()) {
      statement.execute(sql);
    }
  }
}

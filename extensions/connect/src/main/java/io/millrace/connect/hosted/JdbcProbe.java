package io.millrace.connect.hosted;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.connect.api.ConfigCheck;
import io.millrace.connect.api.Presets;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;

/** Logs in to the database of a JDBC sink or a PostgreSQL source, with the plugin's driver. */
final class JdbcProbe {
  private static final int TABLES_MAX = 100_000;
  private static final int QUERY_TIMEOUT_SECONDS = 10;

  /** Unlike information_schema, this includes the tables that the user may not read. */
  private static final String TABLES =
      "SELECT nspname || '.' || relname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace"
          + " WHERE relkind IN ('r', 'p', 'v', 'm', 'f') LIMIT "
          + TABLES_MAX;

  private final ClassLoader plugin;
  private final String url;
  private final Properties login = new Properties();

  static JdbcProbe of(Map<String, String> stored) {
    return new JdbcProbe(Host.current().resolve(stored));
  }

  static JdbcProbe ofResolved(Map<String, String> config) {
    return new JdbcProbe(config);
  }

  private JdbcProbe(Map<String, String> config) {
    boolean isSource = Presets.POSTGRES.equals(config.get(ConfigCheck.CLASS));
    plugin =
        Host.current().connectorClass(isSource ? Presets.POSTGRES : Presets.JDBC).getClassLoader();
    if (isSource) {
      config.forEach(
          (key, value) -> {
            if (key.startsWith("database.") || key.startsWith("driver.")) {
              login.setProperty(key.substring(key.indexOf('.') + 1), value);
            }
          });
      url =
          "jdbc:postgresql://%s:%s/%s"
              .formatted(
                  login.getProperty("hostname"),
                  login.getProperty("port", "5432"),
                  URLEncoder.encode(login.getProperty("dbname", ""), UTF_8));
    } else {
      url = config.getOrDefault("connection.url", "");
      login.setProperty("user", config.getOrDefault("connection.username", ""));
      login.setProperty("password", config.getOrDefault("connection.password", ""));
    }
    if (url.startsWith("jdbc:postgresql:")) {
      // Without these, a server that has stopped answering would be awaited for ever.
      login.putIfAbsent("loginTimeout", "20");
      login.putIfAbsent("socketTimeout", "120");
    }
  }

  /**
   * Empty if the login works. The sink's own validation does not log in, and its tasks report a
   * wrong password as "Unable to determine Dialect".
   */
  Optional<String> problem() {
    try {
      connect().close();
      return Optional.empty();
    } catch (SQLException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Empty unless this is PostgreSQL and all its tables can be listed. */
  Optional<List<String>> tables() {
    if (!url.startsWith("jdbc:postgresql:")) {
      return Optional.empty();
    }
    try (Connection connection = connect();
        Statement query = connection.createStatement()) {
      query.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
      ResultSet rows = query.executeQuery(TABLES);
      List<String> tables = new ArrayList<>();
      while (rows.next()) {
        tables.add(rows.getString(1));
      }
      return tables.size() < TABLES_MAX ? Optional.of(tables) : Optional.empty();
    } catch (SQLException e) {
      return Optional.empty(); // the validation reports a login that fails
    }
  }

  Connection connect() throws SQLException {
    for (Driver driver : ServiceLoader.load(Driver.class, plugin)) {
      if (driver.acceptsURL(url)) {
        return driver.connect(url, login);
      }
    }
    throw new SQLException(
        "no driver accepts '"
            + url
            + "'; check it, or add the driver's jar to the plugin's directory");
  }
}

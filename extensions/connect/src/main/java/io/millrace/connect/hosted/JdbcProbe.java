package io.millrace.connect.hosted;

import java.sql.Driver;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import org.apache.kafka.common.config.ConfigTransformer;

/**
 * Logs in to the database of a JDBC sink. The sink's own validation does not, and its tasks report
 * a wrong password as "Unable to determine Dialect".
 */
final class JdbcProbe {
  private JdbcProbe() {}

  /** Empty if the login works, or if it depends on another config provider. */
  static Optional<String> problem(Map<String, String> stored, ClassLoader plugin) {
    Map<String, String> config =
        new ConfigTransformer(Map.of("millrace", new WorkerValues())).transform(stored).data();
    String url = config.getOrDefault("connection.url", "");
    Properties login = new Properties();
    login.setProperty("user", config.getOrDefault("connection.username", ""));
    login.setProperty("password", config.getOrDefault("connection.password", ""));
    if ((url + login.values()).contains("${")) {
      return Optional.empty();
    }
    try {
      for (Driver driver : ServiceLoader.load(Driver.class, plugin)) {
        if (driver.acceptsURL(url)) {
          driver.connect(url, login).close();
          return Optional.empty();
        }
      }
      return Optional.of(
          "no driver accepts '"
              + url
              + "'; check it, or add the driver's jar to the plugin's directory");
    } catch (SQLException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}

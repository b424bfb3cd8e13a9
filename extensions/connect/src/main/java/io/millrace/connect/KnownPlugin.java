package io.millrace.connect;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The plugins that have a short name, in versions that work with the runtime. */
public enum KnownPlugin {
  FILE(
      "org.apache.kafka:connect-file:" + ConnectDirectory.RUNTIME_VERSION,
      "(org\\.apache\\.kafka\\.connect\\.file\\.)?FileStream.*"),
  MIRROR(
      "org.apache.kafka:connect-mirror:" + ConnectDirectory.RUNTIME_VERSION,
      "(org\\.apache\\.kafka\\.connect\\.mirror\\.)?Mirror.*"),
  POSTGRES(
      "io.debezium:debezium-connector-postgres:3.7.1.Final",
      "(io\\.debezium\\.connector\\.postgresql\\.)?Postgres.*"),
  JDBC(
      "io.debezium:debezium-connector-jdbc:tar.gz:plugin:3.6.0.Final",
      "(io\\.debezium\\.connector\\.jdbc\\.)?JdbcSink.*");

  private final String coordinates;
  private final String classes;

  KnownPlugin(String coordinates, String classes) {
    this.coordinates = coordinates;
    this.classes = classes;
  }

  public String coordinates() {
    return coordinates;
  }

  public String shortName() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<KnownPlugin> named(String name) {
    return Stream.of(values()).filter(plugin -> plugin.shortName().equals(name)).findFirst();
  }

  public static Optional<KnownPlugin> providing(String connectorClass) {
    return Stream.of(values()).filter(plugin -> connectorClass.matches(plugin.classes)).findFirst();
  }

  public static String shortNames() {
    return Stream.of(values()).map(KnownPlugin::shortName).collect(Collectors.joining(", "));
  }
}

package io.millrace.tools.connect;

import io.millrace.client.Admin;
import io.millrace.connect.api.ConfigCheck;
import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.IcebergPreset;
import io.millrace.connect.api.KafkaLogin;
import io.millrace.connect.api.Presets;
import io.millrace.connect.api.SqlNames;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.input.SettingsFile;
import io.millrace.tools.input.TypedPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The flags that replace a config file for the most common connectors. */
final class PresetOptions {
  /** The flags for each kind of connector. Optional ones end in "?". */
  private static final Map<String, List<String>> KINDS =
      new TreeMap<>(
          Map.of(
              "--from-file",
              List.of("--topic"),
              "--to-file",
              List.of("--topic"),
              "--from-postgres",
              List.of("--table", "--rows?"),
              "--to-jdbc",
              List.of("--topic", "--table", "--key?", "--deletes?"),
              "--to-iceberg",
              List.of("--topic", "--table", "--catalog?", "--maven-settings?"),
              "--from-kafka",
              List.of("--topic", "--source-config?")));

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--from-file",
      paramLabel = "FILE",
      description = "Copy the lines of a file to --topic, as it grows.")
  private @Nullable Path fromFile;

  @Option(
      names = "--to-file",
      paramLabel = "FILE",
      description = "Append the values in --topic to a file.")
  private @Nullable Path toFile;

  @Option(
      names = "--from-postgres",
      paramLabel = "URL",
      description = "Copy the rows and then the changes of --table to the topic NAME.SCHEMA.TABLE.")
  private @Nullable String fromPostgres;

  @Option(
      names = "--to-jdbc",
      paramLabel = "URL",
      description = "Write the JSON objects in --topic to --table, which must exist.")
  private @Nullable String toJdbc;

  @Option(
      names = "--to-iceberg",
      paramLabel = "WAREHOUSE",
      description =
          "Append the values in --topic to the Iceberg table --table, in a directory or under s3://BUCKET/PREFIX. Installs Apache's sink if the worker lacks it.")
  private @Nullable String toIceberg;

  @Option(
      names = "--from-kafka",
      paramLabel = "HOST:PORT",
      description = "Mirror --topic from another cluster, under the same name.")
  private @Nullable String fromKafka;

  @Option(
      names = {"--topic", "--topics"},
      paramLabel = "TOPIC",
      split = ",",
      description = "Topics to read or write. With --from-kafka, regular expressions.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = {"--table", "--tables"},
      paramLabel = "TABLE",
      split = ",",
      description = "Tables to read or write, such as orders, sales.orders or '\"Order (old)\"'.")
  private List<String> tables = new ArrayList<>();

  @Option(
      names = "--rows",
      description =
          "With --from-postgres: write only the new row of a change, and a tombstone for a delete.")
  private boolean rows;

  @Option(
      names = "--key",
      paramLabel = "COLUMN",
      split = ",",
      description =
          "With --to-jdbc: the primary key. Rows are then replaced, so a repeated record does no harm.")
  private List<String> key = new ArrayList<>();

  @Option(
      names = "--deletes",
      description =
          "With --key: take these columns from the record's key, and delete the row for a tombstone.")
  private boolean deletes;

  @Option(
      names = "--catalog",
      paramLabel = "URL",
      description =
          "With --to-iceberg: a REST, PostgreSQL or JDBC catalog. Default: the SQLite file catalog.db in the directory.")
  private @Nullable String catalog;

  @Option(
      names = "--source-config",
      paramLabel = "FILE",
      description = "With --from-kafka: client settings with the login for that cluster.")
  private @Nullable Path sourceConfig;

  /** Checks that the flags fit together, and returns whether they describe a connector. */
  boolean check() {
    ParseResult given = command.commandLine().getParseResult();
    List<String> kinds = KINDS.keySet().stream().filter(given::hasMatchedOption).toList();
    if (kinds.size() > 1) {
      throw CommandFailure.usage(
          String.join(" and ", kinds) + " cannot be combined; create a connector for each");
    }
    String kind = kinds.isEmpty() ? "a config file or --set" : kinds.get(0);
    List<String> own = KINDS.getOrDefault(kind, List.of());
    for (String flag : KINDS.values().stream().flatMap(List::stream).toList()) {
      String name = flag.replace("?", "");
      if (given.hasMatchedOption(name) && !own.contains(flag)) {
        throw CommandFailure.usage(name + " does not go with " + kind);
      }
      if (!given.hasMatchedOption(name) && own.contains(name)) {
        throw CommandFailure.usage(kind + " needs " + name);
      }
    }
    if (deletes && key.isEmpty()) {
      throw CommandFailure.usage("--deletes needs --key");
    }
    return !kinds.isEmpty();
  }

  /** Empty if no kind of connector is given. */
  Map<String, String> config(String name, ConnectApi api) throws IOException {
    if (fromFile != null) {
      if (!Files.isRegularFile(fromFile)) {
        throw CommandFailure.usage("--from-file is " + fromFile + ", which is not a file");
      }
      return Presets.fromFile(fromFile, only(topics, "--topic"));
    }
    if (toFile != null) {
      return Presets.toFile(toFile, topics);
    }
    if (fromPostgres != null) {
      return ConfigCheck.withLiteralPassword(
          api, Presets.fromPostgres(name, fromPostgres, tables, rows));
    }
    if (toJdbc != null) {
      return ConfigCheck.withLiteralPassword(
          api, Presets.toJdbc(toJdbc, topics, only(tables, "--table"), key, deletes));
    }
    IcebergPreset iceberg = iceberg();
    if (iceberg != null) {
      return ConfigCheck.withLiteralPassword(api, iceberg.config(topics, api.clusterId()));
    }
    return fromKafka == null ? Map.of() : mirror(name, fromKafka, api);
  }

  /** Null for other kinds of connector. */
  @Nullable IcebergPreset iceberg() {
    if (toIceberg == null) {
      return null;
    }
    String warehouse = toIceberg.startsWith("~") ? TypedPaths.of(toIceberg).toString() : toIceberg;
    IcebergPreset preset = new IcebergPreset(warehouse, catalog, only(tables, "--table"));
    if (preset.directory().filter(Files::isRegularFile).isPresent()) {
      throw CommandFailure.usage("--to-iceberg is " + toIceberg + ", which is not a directory");
    }
    return preset;
  }

  /**
   * Builds a mirror's config after checking that the source is reachable and is another cluster.
   * MirrorMaker checks neither, and would copy a topic into itself.
   */
  private Map<String, String> mirror(String name, String address, ConnectApi api)
      throws IOException {
    Properties source = sourceConfig == null ? new Properties() : SettingsFile.read(sourceConfig);
    source.setProperty("bootstrap.servers", address);
    source.setProperty("default.api.timeout.ms", "15000");
    source.setProperty("request.timeout.ms", "15000");
    try (Admin admin = Admin.builder().properties(source).build()) {
      if (api.clusterId().equals(admin.describeCluster().join().clusterId())) {
        throw CommandFailure.usage(
            "--from-kafka is "
                + address
                + ", which is the worker's own cluster; name the one to copy from");
      }
    }
    return Presets.fromKafka(name, KafkaLogin.of(source), topics, api.loginKeys());
  }

  /** The topic of the first table; null for other connectors, whose topics the user has named. */
  @Nullable String changeTopic(String name) {
    return fromPostgres == null || tables.isEmpty()
        ? null
        : Presets.changeTopic(name, SqlNames.id(tables.get(0)));
  }

  private static String only(List<String> values, String flag) {
    if (values.size() != 1) {
      throw CommandFailure.usage(
          flag + " is " + values + ", but this connector writes to exactly one");
    }
    return values.get(0);
  }
}

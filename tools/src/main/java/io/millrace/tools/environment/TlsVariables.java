package io.millrace.tools.environment;

import io.millrace.config.ConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds key stores and their passwords where Kafka's images expect them. */
final class TlsVariables {
  private final Variables variables;
  private final Settings settings;
  private final Path root;

  TlsVariables(Variables variables, Settings settings, Path root) {
    this.variables = variables;
    this.settings = settings;
    this.root = root;
  }

  void apply() {
    applyApacheAndConfluent();
    applyBitnami();
  }

  private void applyApacheAndConfluent() {
    Path secrets = root.resolve("etc/kafka/secrets");
    for (String store : List.of("keystore", "truststore")) {
      variables
          .take("KAFKA_SSL_" + store.toUpperCase(Locale.ROOT) + "_FILENAME")
          .map(name -> name.withText(secrets.resolve(name.text())))
          .ifPresent(file -> settings.setDefault("ssl." + store + ".location", file));
    }
    for (String part : List.of("key", "keystore", "truststore")) {
      variables
          .take("KAFKA_SSL_" + part.toUpperCase(Locale.ROOT) + "_CREDENTIALS")
          .map(name -> Variables.read(name.variable(), secrets.resolve(name.text())))
          .ifPresent(password -> settings.setDefault("ssl." + part + ".password", password));
    }
  }

  private void applyBitnami() {
    variables
        .take("KAFKA_TLS_TRUSTSTORE_FILE")
        .ifPresent(file -> settings.setDefault("ssl.truststore.location", file));
    variables
        .take("KAFKA_TLS_CLIENT_AUTH")
        .ifPresent(mode -> settings.setDefault("ssl.client.auth", mode));
    for (String listener : settings.listeners()) {
      variables
          .take("KAFKA_TLS_" + listener.toUpperCase(Locale.ROOT) + "_CLIENT_AUTH")
          .ifPresent(
              mode -> settings.setDefault("listener.name." + listener + ".ssl.client.auth", mode));
    }
    variables
        .take("KAFKA_CERTIFICATE_PASSWORD")
        .ifPresent(
            password ->
                Stream.of("key", "keystore", "truststore")
                    .forEach(part -> settings.setDefault("ssl." + part + ".password", password)));

    String type = variables.take("KAFKA_TLS_TYPE").map(Value::text).orElse("JKS");
    if (!type.matches("(?i)jks|pem")) {
      throw ConfigException.badValue("KAFKA_TLS_TYPE", type, "JKS or PEM");
    }
    String suffix = type.toLowerCase(Locale.ROOT);
    bitnamiFile("kafka.truststore." + suffix)
        .ifPresent(file -> settings.setDefault("ssl.truststore.location", file.toString()));
    bitnamiFile("kafka.keystore." + suffix).ifPresent(this::useBitnamiKeyStore);
  }

  private void useBitnamiKeyStore(Path file) {
    settings.setDefault("ssl.client.auth", "required"); // the default of that image
    if (file.toString().endsWith(".pem") && !settings.has("ssl.keystore.location")) {
      settings.setDefault("ssl.key.location", file.resolveSibling("kafka.keystore.key").toString());
    }
    settings.setDefault("ssl.keystore.location", file.toString());
  }

  private Optional<Path> bitnamiFile(String name) {
    return ContainerDefaults.bitnamiFile(root, "certs/" + name);
  }
}

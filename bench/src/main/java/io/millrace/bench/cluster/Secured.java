package io.millrace.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Millrace after {@code millrace secure}: with TLS everywhere, logins and ACLs. */
public record Secured(Millrace product) implements Distribution {
  /** The certificate that clients must trust. */
  public static Path authority(Cluster cluster) {
    return cluster.directory().resolve("security/ca.pem");
  }

  @Override
  public String name() {
    return product.name();
  }

  @Override
  public Map<String, String> settings(int nodes) {
    return product.settings(nodes);
  }

  @Override
  public void format(Path config) throws IOException, InterruptedException {
    product.run(List.of("secure", config.toString(), "--at-once"));
  }

  @Override
  public Map<String, String> clientSettings(Path directory) {
    var login = new Properties();
    try (var file = Files.newBufferedReader(directory.resolve("security/client.properties"))) {
      login.load(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return login.stringPropertyNames().stream()
        .collect(Collectors.toMap(Function.identity(), login::getProperty));
  }

  @Override
  public ProcessBuilder command(Path config) {
    return product.command(config);
  }
}

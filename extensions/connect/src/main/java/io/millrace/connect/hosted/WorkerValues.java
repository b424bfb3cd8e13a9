package io.millrace.connect.hosted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.jspecify.annotations.Nullable;

/**
 * Resolves ${millrace:encrypted:TEXT} to a password, ${millrace:login:KEY} to a client setting of
 * the worker, and ${millrace:worker:KEY} to a setting in the {@link WorkerFile}.
 */
public final class WorkerValues implements ConfigProvider {
  @Override
  public ConfigData get(String path, Set<String> keys) {
    Map<String, String> values = new HashMap<>();
    keys.forEach(key -> values.put(key, resolve(Host.current(), path, key)));
    return new ConfigData(values);
  }

  @Override
  public ConfigData get(String path) {
    return new ConfigData(Map.of());
  }

  private static String resolve(Host host, String path, String key) {
    if (path.equals("encrypted")) {
      String password = host.peers().decrypt(key);
      host.secrets().add(password);
      return password;
    }
    String value =
        switch (path) {
          case "login" -> host.settings().login().get(key);
          case "worker" -> workerSetting(host, key);
          default -> null;
        };
    if (value == null) {
      throw new ConfigException(
          "this worker has no value for "
              + path
              + ":"
              + key
              + "; give all workers the same client settings");
    }
    return value;
  }

  /** The setting may itself refer to a config provider. */
  private static @Nullable String workerSetting(Host host, String key) {
    try {
      String value = WorkerFile.values(host.settings()).get(key);
      return value == null ? null : host.resolve(Map.of(key, value)).get(key);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public void close() {}
}

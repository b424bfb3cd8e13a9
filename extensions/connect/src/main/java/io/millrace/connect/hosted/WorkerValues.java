package io.millrace.connect.hosted;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.ConfigProvider;

/**
 * Resolves ${millrace:encrypted:TEXT} to a password, and ${millrace:login:KEY} to a client setting
 * of the worker.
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
    String value = path.equals("login") ? host.settings().login().get(key) : null;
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

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public void close() {}
}

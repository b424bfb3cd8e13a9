package io.millrace.connect.hosted;

import static java.util.Objects.requireNonNull;

import io.millrace.connect.worker.KnownSecrets;
import io.millrace.connect.worker.WorkerSettings;
import java.util.Map;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.jspecify.annotations.Nullable;

/**
 * The worker's state, for the classes that Connect instantiates by reflection. There is one per
 * process.
 *
 * @param plugins null until Connect has found them
 * @param pluginStamp the fingerprint of the loaded plugins
 */
record Host(
    WorkerSettings settings,
    Peers peers,
    KnownSecrets secrets,
    String password,
    @Nullable Plugins plugins,
    ConfigTransformer providers,
    String pluginStamp) {
  private static volatile @Nullable Host current;

  static Host current() {
    return requireNonNull(current, "the worker has not started");
  }

  static void install(Host host) {
    current = host;
  }

  Host withPlugins(Plugins loaded, ConfigTransformer loadedProviders, String stamp) {
    return new Host(settings, peers, secrets, password, loaded, loadedProviders, stamp);
  }

  Class<?> connectorClass(String name) {
    return requireNonNull(plugins, "the worker is starting").connectorClass(name);
  }

  /** The config as a task gets it, with its passwords and other references filled in. */
  Map<String, String> resolve(Map<String, String> stored) {
    return providers.transform(stored).data();
  }

  @Override
  public String toString() {
    return settings.toString();
  }
}

package io.millrace.connect.hosted;

import static java.util.Objects.requireNonNull;

import io.millrace.connect.worker.KnownSecrets;
import io.millrace.connect.worker.WorkerSettings;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.jspecify.annotations.Nullable;

/**
 * The worker's state, for the classes that Connect instantiates by reflection. There is one per
 * process.
 *
 * @param plugins null until Connect has started
 * @param pluginStamp the fingerprint of the loaded plugins
 */
record Host(
    WorkerSettings settings,
    Peers peers,
    KnownSecrets secrets,
    String password,
    @Nullable Plugins plugins,
    String pluginStamp) {
  private static volatile @Nullable Host current;

  static Host current() {
    return requireNonNull(current, "the worker has not started");
  }

  static void install(Host host) {
    current = host;
  }

  Host withPlugins(Plugins loaded, String stamp) {
    return new Host(settings, peers, secrets, password, loaded, stamp);
  }

  @Override
  public String toString() {
    return settings.toString();
  }
}

package io.millrace.tools.reassign;

import io.millrace.client.Admin;
import io.millrace.client.ConfigChange;
import io.millrace.client.ConfigEntry;
import io.millrace.client.ConfigResource;
import io.millrace.tools.cli.ClusterOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The limit for all moves of the cluster. The controller removes it when the last manual move has
 * ended, or after a minute without any move.
 */
final class Throttle {

  private static final String RATE = "reassignment.throttled.rate";
  private static final ConfigResource ALL_BROKERS =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  private Throttle() {}

  static void set(ClusterOptions cluster, Admin admin, long bytesPerSecond) {
    admin
        .alterConfigs(
            Map.of(ALL_BROKERS, List.of(ConfigChange.set(RATE, Long.toString(bytesPerSecond)))),
            false)
        .values()
        .forEach(cluster::await);
  }

  /** Bytes per second of each broker; null if there is no limit. */
  static @Nullable Long get(ClusterOptions cluster, Admin admin) {
    for (CompletableFuture<List<ConfigEntry>> answer :
        admin.describeConfigs(List.of(ALL_BROKERS)).values()) {
      for (ConfigEntry entry : cluster.await(answer)) {
        if (entry.name().equals(RATE) && entry.value() != null) {
          return Long.valueOf(entry.value());
        }
      }
    }
    return null;
  }
}

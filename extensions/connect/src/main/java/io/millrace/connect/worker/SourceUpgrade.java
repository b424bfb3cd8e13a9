package io.millrace.connect.worker;

import io.millrace.connect.api.ConfigCheck;
import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.Position;
import io.millrace.connect.api.Presets;
import io.millrace.connect.api.Review;
import io.millrace.connect.postgres.ReplicationSlot;
import io.millrace.connect.postgres.SourceConfig;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a source that release 1.0.0 made with --from-postgres the settings that protect its
 * database and the worker. They do not change its records, and workers of that release accept them.
 */
final class SourceUpgrade {
  private static final Logger LOG = LoggerFactory.getLogger(SourceUpgrade.class);

  private SourceUpgrade() {}

  /** Returns false if it must be tried again, because a restart would repeat the snapshot. */
  static boolean apply(ConnectApi api, String name) {
    Map<String, String> config = api.config(name);
    if (!Presets.POSTGRES.equals(config.get(ConfigCheck.CLASS))
        || !new SourceConfig(config).isPreset()
        || config.containsKey(ReplicationSlot.HEARTBEAT_QUERY)) {
      return true;
    }
    Position position = api.position(name);
    if (position.offsets().isEmpty() || position.isInSnapshot()) {
      return false;
    }
    Review review = api.review(config);
    review.refusals().forEach(problem -> LOG.warn("connector {}: {}", name, problem));
    if (!review.completed(config).equals(config) && api.config(name).equals(config)) {
      LOG.info("adding {} to connector {}", review.additions().keySet(), name);
      api.update(name, review.completed(config));
    }
    return true;
  }
}

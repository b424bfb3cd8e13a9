package io.millrace.health;

import io.millrace.api.Internal;
import java.util.Locale;

/** Who exchanges records with a broker. Metrics, messages and JSON use the {@link #label}. */
@Internal
public enum RackFlow {
  PRODUCERS,
  CONSUMERS,
  QUEUES,
  REPLICATION;

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}

package io.millrace.replication.tier;

import io.millrace.log.TransactionMarker;

/** A replica's role as the leader in one epoch, as the remote tier needs it. */
public interface Leadership {
  int epoch();

  /** Whether this replica is still the leader, and that was confirmed recently. Any thread. */
  boolean isHeld();

  /** Appends a marker without waiting for its commit. On the append loop. */
  void append(TransactionMarker marker);

  /**
   * Throws if the leadership may have ended, so that a former leader stops early. Safety does not
   * depend on this check.
   */
  default void require() {
    if (!isHeld()) {
      throw new IllegalStateException("leader epoch " + epoch() + " may have ended");
    }
  }
}

package io.millrace.replication.tier;

import io.millrace.log.TransactionMarker;

/** A replica's role as the leader in one epoch, as the remote tier needs it. */
public interface Leadership {
  int epoch();

  /** Whether the role lasts and was confirmed recently. Any thread. */
  boolean isHeld();

  /** Appends a marker without waiting for its commit. On the append loop. */
  void append(TransactionMarker marker);

  /** Ends the work of a former leader early. Safety does not depend on it. */
  default void require() {
    if (!isHeld()) {
      throw new IllegalStateException("leader epoch " + epoch() + " may have ended");
    }
  }
}

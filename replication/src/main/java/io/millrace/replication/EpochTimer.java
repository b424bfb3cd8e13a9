package io.millrace.replication;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.metadata.image.PartitionImage;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long an epoch has lasted while this broker was in touch with the controller. The
 * controller takes a while to notice that a broker is gone, and longer after its own start: after a
 * power cut, the metadata still show leaders that never come back.
 */
@ConfinedTo("the registry's loop")
final class EpochTimer {
  private final ReplicaContext context;
  private int epoch = Integer.MIN_VALUE;
  private long sinceNanos;

  EpochTimer(ReplicaContext context) {
    this.context = context;
  }

  /** Whether the leader has led for so long that the leader must be alive. */
  boolean isLedForLong(PartitionImage state) {
    return hasLasted(state.leaderEpoch(), 1);
  }

  /** Restarts the timer at the next call of {@code hasLasted}. */
  void restart() {
    epoch = Integer.MIN_VALUE;
  }

  /**
   * The time counts from the first call with this epoch.
   *
   * @param lagTimes a multiple of {@code replica.lag.time.max.ms}
   */
  boolean hasLasted(int current, int lagTimes) {
    long now = context.clock().monotonicNanos();
    if (current != epoch || context.standing().get() != BrokerStanding.CONFIRMED) {
      epoch = current;
      sinceNanos = now;
    }
    return (now - sinceNanos) / lagTimes
        > TimeUnit.MILLISECONDS.toNanos(context.config().replicaLagTimeMaxMs());
  }
}

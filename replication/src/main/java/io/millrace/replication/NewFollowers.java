package io.millrace.replication;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.concurrent.EventLoop;
import io.millrace.log.TopicPartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to open the followers of new partitions. Usually that is at once. While topics are
 * created in quick succession, they are opened in groups, which takes less CPU time and interrupts
 * fewer fetches (decision 171).
 *
 * <p>A follower that waits has acknowledged nothing. To its leader it just looks slow.
 */
@ConfinedTo("the registry's loop")
final class NewFollowers {
  private static final Logger LOG = LoggerFactory.getLogger(NewFollowers.class);

  /** A burst ends when no partition has been created for this long. */
  private static final long QUIET_NANOS = 40_000_000;

  private static final long MAX_DELAY_NANOS = 200_000_000;

  private final EventLoop loop;
  private final Clock clock;
  private final Consumer<TopicPartitionId> opener;
  private final List<TopicPartitionId> waiting = new ArrayList<>();
  private EventLoop.@Nullable Timer timer;
  private long burstEndNanos;
  private long deadlineNanos;

  NewFollowers(EventLoop loop, Clock clock, Consumer<TopicPartitionId> opener) {
    this.loop = loop;
    this.clock = clock;
    this.opener = opener;
    this.burstEndNanos = clock.monotonicNanos();
  }

  /**
   * Called for each image with new partitions.
   *
   * @param followed those that this broker follows; may be empty
   */
  void created(List<TopicPartitionId> followed) {
    long now = clock.monotonicNanos();
    boolean inBurst = now - burstEndNanos < 0;
    burstEndNanos = now + QUIET_NANOS;
    if (waiting.isEmpty()) {
      deadlineNanos = now + MAX_DELAY_NANOS;
    }
    waiting.addAll(followed);
    if (!inBurst || deadlineNanos - now <= 0) {
      openAll();
    } else if (!waiting.isEmpty()) {
      cancelTimer();
      timer = loop.schedule(this::openAll, Math.min(QUIET_NANOS, deadlineNanos - now));
    }
  }

  /** Opens the followers that are waiting. */
  void openAll() {
    cancelTimer();
    List<TopicPartitionId> group = List.copyOf(waiting);
    waiting.clear();
    for (TopicPartitionId id : group) {
      try {
        opener.accept(id);
      } catch (RuntimeException e) { // the caller's own work must go on
        LOG.error("cannot open a new follower partition={}", id, e);
      }
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}

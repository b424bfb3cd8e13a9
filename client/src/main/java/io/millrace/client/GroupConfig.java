package io.millrace.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a consumer in a group. Immutable.
 *
 * @param groupId {@code group.id}: consumers with the same id share the partitions
 * @param instanceId {@code group.instance.id}: makes this a static member, which gets the same
 *     partitions again after a quick restart; null for a dynamic member
 * @param assignor {@code group.remote.assignor}: the broker's assignor to use; null for the
 *     broker's default
 * @param rebalanceTimeout {@code rebalance.timeout.ms} (only in Millrace; default: {@code
 *     max.poll.interval.ms}): how long the group waits for this member to release partitions
 * @param maxPollInterval {@code max.poll.interval.ms}: if the application does not poll for this
 *     time, the member leaves the group until the next poll
 * @param autoCommit {@code enable.auto.commit}
 * @param autoCommitInterval {@code auto.commit.interval.ms}
 */
public record GroupConfig(
    String groupId,
    @Nullable String instanceId,
    @Nullable String assignor,
    Duration rebalanceTimeout,
    Duration maxPollInterval,
    boolean autoCommit,
    Duration autoCommitInterval) {

  public GroupConfig {
    if (groupId.isEmpty()) {
      throw new IllegalArgumentException("group.id is empty");
    }
    if (instanceId != null && instanceId.isEmpty()) {
      throw new IllegalArgumentException("group.instance.id is empty");
    }
    maxPollInterval = Checks.positive("max.poll.interval.ms", maxPollInterval);
    rebalanceTimeout = Checks.positive("rebalance.timeout.ms", rebalanceTimeout);
    autoCommitInterval = Checks.positive("auto.commit.interval.ms", autoCommitInterval);
    Checks.ordered(
        "rebalance.timeout.ms", rebalanceTimeout, "2^31 ms", Duration.ofMillis(Integer.MAX_VALUE));
  }
}

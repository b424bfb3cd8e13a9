package io.millrace.replication.health;

import io.millrace.metadata.image.Slowness;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Compares a broker with its peers. A delay counts only if it exceeds both a fixed threshold and a
 * multiple of the peers' median. Pure.
 *
 * @param peers first the observer, and then the other brokers that it probes, except those marked
 *     as slow
 */
record SlownessRule(BrokerDelays broker, List<BrokerDelays> peers) {
  static final long HARMLESS_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Shorter delays do not even make a broker unsteady. */
  static final long QUICK_NANOS = HARMLESS_NANOS / 2;

  /** The first rounds are ignored, because a process that has just started is slow for a while. */
  private static final int WARM_UP_ROUNDS = 48;

  /**
   * How many unanswered rounds count as a stall. This is enough to tolerate a pause of one second.
   */
  private static final int SILENT_ROUNDS = 6;

  private static final int HUNG_ROUNDS = 14;
  private static final int STALL_FACTOR = 5;

  private static final Limit SLOW = new Limit(Delays.ROUNDS, 80, HARMLESS_NANOS, 10);

  /**
   * The limit for recovery. It is stricter than {@link #SLOW}, so that a broker near that limit
   * does not flap.
   */
  private static final Limit UNSTEADY = new Limit(30, 90, QUICK_NANOS, 5);

  /**
   * Over the last {@code rounds}, this percentile of the delays must stay below the floor, or below
   * {@code factor} times the peers' delay.
   */
  private record Limit(int rounds, int percentile, long floorNanos, int factor) {}

  /** Why the broker is slow; null if it is not. */
  @Nullable Slowness find() {
    long warmRounds = broker.rounds() - WARM_UP_ROUNDS;
    if (warmRounds <= 0) {
      return null;
    }
    Slowness stall = findStall();
    return stall != null ? stall : findExcess(SLOW, (int) Math.min(warmRounds, SLOW.rounds));
  }

  boolean isSteady() {
    return find() == null && findStall() == null && findExcess(UNSTEADY, UNSTEADY.rounds) == null;
  }

  private @Nullable Slowness findStall() {
    Slowness silence = stall(Slowness.Cause.NO_ANSWER, broker.silentNanos(), SILENT_ROUNDS);
    return silence != null
        ? silence
        : stall(Slowness.Cause.HUNG_DISK, broker.hungNanos(), HUNG_ROUNDS);
  }

  private @Nullable Slowness stall(Slowness.Cause cause, long nanos, int rounds) {
    if (nanos < rounds * BrokerDelays.ROUND_NANOS) {
      return null;
    }
    // Idle disks count as fast here, because the stall may be what keeps them idle.
    long usual = Math.max(0, usual(cause, 100, rounds));
    long unusual = Math.max(STALL_FACTOR * usual, likeOwnStalls(100, rounds));
    return nanos >= unusual ? slowness(cause, nanos, usual) : null;
  }

  private @Nullable Slowness findExcess(Limit limit, int rounds) {
    Slowness answers = excess(Slowness.Cause.SLOW_ANSWERS, limit, rounds);
    if (answers != null) {
      return answers;
    }
    // A flush that never ends can reach this limit before it counts as a stall. The cause matters,
    // because only a broker with a hung disk disconnects the clients that wait for the disk.
    Slowness disk = excess(Slowness.Cause.SLOW_DISK, limit, rounds);
    return disk != null && broker.hungNanos() >= SILENT_ROUNDS * BrokerDelays.ROUND_NANOS
        ? slowness(
            Slowness.Cause.HUNG_DISK,
            broker.hungNanos(),
            usual(Slowness.Cause.HUNG_DISK, 100, rounds))
        : disk;
  }

  private @Nullable Slowness excess(Slowness.Cause cause, Limit limit, int rounds) {
    Delays delays = delays(broker, cause);
    int needed = limit.rounds * (100 - limit.percentile) / 100;
    if (delays.countAtLeast(limit.floorNanos, rounds) < needed) {
      return null;
    }
    // Compare with a higher percentile of the peers, which rises sooner. When all brokers slow down
    // together, they cross the limit a few rounds apart, and the first one must not look slow.
    int higher = (100 + limit.percentile) / 2;
    long usual = usual(cause, higher, rounds);
    long unusual = Math.max(limit.factor * usual, likeOwnStalls(higher, rounds));
    return usual >= 0 && delays.countAtLeast(unusual, rounds) >= needed
        ? slowness(cause, delays.percentile(limit.percentile, rounds), usual)
        : null;
  }

  /**
   * The median of this percentile over the peers. It is the upper median, so if half of the peers
   * are slow, their delay counts as normal.
   */
  private long usual(Slowness.Cause cause, int percentile, int rounds) {
    long[] known =
        peers.stream()
            .mapToLong(peer -> delays(peer, cause).percentile(percentile, rounds))
            .filter(nanos -> nanos >= 0)
            .sorted()
            .toArray();
    return known.length == 0 ? Delays.UNKNOWN : known[known.length / 2];
  }

  /**
   * Twice the observer's own stalls. Shorter delays prove nothing: if all brokers stall, only their
   * timing decides which of them seem quick, and whose flushes seem slow.
   */
  private long likeOwnStalls(int percentile, int rounds) {
    return 2 * peers.get(0).answers().percentile(percentile, rounds);
  }

  private static Delays delays(BrokerDelays of, Slowness.Cause cause) {
    return isDisk(cause) ? of.flushes() : of.answers();
  }

  private static boolean isDisk(Slowness.Cause cause) {
    return cause == Slowness.Cause.HUNG_DISK || cause == Slowness.Cause.SLOW_DISK;
  }

  private Slowness slowness(Slowness.Cause cause, long nanos, long usual) {
    return new Slowness(
        cause,
        TimeUnit.NANOSECONDS.toMillis(nanos),
        TimeUnit.NANOSECONDS.toMillis(usual),
        isDisk(cause) ? broker.slowDirectory() : "");
  }
}

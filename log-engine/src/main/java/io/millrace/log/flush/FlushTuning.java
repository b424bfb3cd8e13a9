package io.millrace.log.flush;

import static io.millrace.log.flush.FlushStrategy.LOW_LATENCY;
import static io.millrace.log.flush.FlushStrategy.SAVE_BANDWIDTH;

import io.millrace.log.DiskThroughput;

/**
 * The rule that chooses a {@link FlushStrategy}. A saturated disk tries {@code SAVE_BANDWIDTH}, and
 * keeps that strategy unless the rate falls. Each trial that confirms the last one doubles the time
 * until the next. See docs/design/pacing.md.
 *
 * @param chosen the strategy for a busy disk
 * @param isBusy whether the load is high enough for that strategy
 * @param seconds for how many busy seconds that strategy has been in use
 * @param rate its recent bytes a second
 * @param usualRate the rate of {@code LOW_LATENCY} before the last trial
 * @param streak how many trials in a row were won, or lost if negative
 */
record FlushTuning(
    FlushStrategy chosen, boolean isBusy, long seconds, double rate, double usualRate, int streak) {
  static final FlushTuning INITIAL = new FlushTuning(LOW_LATENCY, false, 0, 0, 0, 0);

  /** The journal's second copies are written late, which distorts the rate after a change. */
  private static final int SETTLING_SECONDS = 2;

  /** A measurement lasts long enough to include a checkpoint. */
  private static final int TRIAL_SECONDS = SETTLING_SECONDS + 5;

  private static final int SECONDS_IN_AVERAGE = 10;
  private static final int FIRST_INTERVAL_SECONDS = 30;
  private static final int MAX_DOUBLINGS = 6;

  /**
   * A tie is a win, because the rate cannot rise until all replicas have changed their strategy.
   */
  private static final double LOSING_RATIO = 0.97;

  /** Below this share of the usual rate, a strategy is given up at any time. */
  private static final double HOPELESS_RATIO = 0.3;

  private static final double LIGHT_LOAD_RATIO = 0.7;

  FlushStrategy strategy() {
    return isBusy ? chosen : LOW_LATENCY;
  }

  /**
   * Adds a second in which {@link #strategy} was in use.
   *
   * @param isCompressed whether the journal shrinks its copies. That saves more than a trial could
   */
  FlushTuning after(DiskThroughput second, boolean isCompressed) {
    boolean staysBusy =
        second.isSaturated()
            || (strategy() != LOW_LATENCY && second.bytes() >= LIGHT_LOAD_RATIO * usualRate);
    if (isCompressed) {
      return new FlushTuning(LOW_LATENCY, staysBusy, 0, 0, 0, 0);
    }
    if (!isBusy || !staysBusy) {
      return new FlushTuning(chosen, staysBusy, seconds, rate, usualRate, streak);
    }
    long weight = Math.max(1, Math.min(SECONDS_IN_AVERAGE, seconds + 1 - SETTLING_SECONDS));
    double average = rate + (second.bytes() - rate) / weight;
    var measured = new FlushTuning(chosen, true, seconds + 1, average, usualRate, streak);
    return chosen == LOW_LATENCY ? measured.tryIfDue(second) : measured.endIfDue(second);
  }

  private FlushTuning tryIfDue(DiskThroughput second) {
    boolean isDue = seconds >= (streak < 0 ? intervalSeconds(-streak - 1) : TRIAL_SECONDS);
    return isDue && second.isMostlyJournaled() ? changeTo(SAVE_BANDWIDTH, streak) : this;
  }

  private FlushTuning endIfDue(DiskThroughput second) {
    double least = (seconds == TRIAL_SECONDS ? LOSING_RATIO : HOPELESS_RATIO) * usualRate;
    boolean isJudged =
        seconds == TRIAL_SECONDS || (second.isSaturated() && seconds > SETTLING_SECONDS + 1);
    if (isJudged && rate < least) {
      return changeTo(LOW_LATENCY, Math.min(streak, 0) - 1);
    }
    int wins = Math.max(streak, 0);
    return seconds < intervalSeconds(wins) ? this : changeTo(LOW_LATENCY, wins + 1);
  }

  private FlushTuning changeTo(FlushStrategy next, int newStreak) {
    return new FlushTuning(next, true, 0, 0, chosen == LOW_LATENCY ? rate : usualRate, newStreak);
  }

  private static int intervalSeconds(int doublings) {
    return FIRST_INTERVAL_SECONDS << Math.min(doublings, MAX_DOUBLINGS);
  }
}

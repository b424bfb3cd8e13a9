package io.millrace.client.queue;

import io.millrace.common.concurrent.ConfinedTo;
import java.util.concurrent.TimeUnit;

/**
 * Decides how many spare messages a receiver fetches, if the application has given no number. They
 * save round trips, but are hidden from idle receivers. So only quick handlers get any, and a
 * message that waits behind an unexpectedly slow one goes back to its broker.
 */
@ConfinedTo("the client's loop")
final class Prefetch {

  /** How long a spare message may wait. It is given back before twice this time has passed. */
  static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The spare messages are work for this long. */
  private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Kafka's default. A crash of the receiver costs each message that it holds an attempt. */
  private static final int MAX_MESSAGES = 500;

  /** Fewer quick messages say little about the next one. */
  private static final int MIN_HANDLED = 16;

  private static final int HANDLINGS_IN_AVERAGE = 16;

  private final int concurrency;
  private int handled;
  private long averageNanos;

  Prefetch(int concurrency) {
    this.concurrency = concurrency;
  }

  /** The number at most doubles with each round trip. */
  int messages() {
    long inTime = concurrency * WORK_NANOS / Math.max(1, averageNanos);
    return handled < MIN_HANDLED ? 0 : (int) Math.min(handled, inTime);
  }

  void handled(long tookNanos) {
    handled = tookNanos > MAX_WAIT_NANOS ? 0 : Math.min(MAX_MESSAGES, handled + 1);
    averageNanos += (tookNanos - averageNanos) / Math.clamp(handled, 1, HANDLINGS_IN_AVERAGE);
  }

  /** Spare messages have waited too long. */
  void startOver() {
    handled = 0;
  }
}

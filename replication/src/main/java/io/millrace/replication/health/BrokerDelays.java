package io.millrace.replication.health;

import io.millrace.log.DiskDelay;
import java.util.concurrent.TimeUnit;

/**
 * The delays that a broker has measured for a peer or for itself, with one entry per probe round.
 */
final class BrokerDelays {
  /**
   * The probe interval. It avoids a round figure, so that probes do not keep missing a periodic
   * stall.
   */
  static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(210);

  /**
   * How many probes in a row must fail before they count as silence. A single reset says nothing,
   * and the controller should get the time to fence a broker whose process has ended.
   */
  private static final int TOLERATED_FAILURES = 14;

  /** On a shared machine, some answers are always late. More probes would only add to its load. */
  private static final int LATE_ANSWERS_AT_REST = Delays.ROUNDS / 10;

  private final Delays answers = new Delays();
  private final Delays flushes = new Delays();
  private long rounds;
  private long failures;
  private long silentNanos;
  private long hungNanos;
  private String slowDirectory = "";

  void answered(long nanos, DiskDelay disk) {
    failures = 0;
    add(nanos, disk);
  }

  /** Records a probe that was refused, reset or given up. */
  void failed() {
    if (failures < TOLERATED_FAILURES) {
      add(Delays.UNKNOWN, DiskDelay.NONE);
    } else {
      silentNanos = Math.max(silentNanos, failures * ROUND_NANOS);
      silent(0);
    }
    failures++;
  }

  private void add(long nanos, DiskDelay disk) {
    rounds++;
    answers.add(nanos);
    flushes.add(disk.nanos());
    silentNanos = 0;
    hungNanos = disk.pendingNanos();
    if (disk.nanos() >= SlownessRule.HARMLESS_NANOS) {
      slowDirectory = disk.directory();
    }
  }

  /**
   * Records a round without an answer. Silence is counted in rounds rather than clock time, so a
   * pause of the observer does not add to it.
   */
  void silent(long distanceNanos) {
    rounds++;
    silentNanos += ROUND_NANOS;
    answers.add(Math.max(0, silentNanos - distanceNanos));
    flushes.add(Delays.UNKNOWN);
  }

  /**
   * Whether the remembered rounds have found a broker that flushes nothing, and is mostly quick.
   */
  boolean isAtRest() {
    return answers.countAtLeast(0, Delays.ROUNDS) == Delays.ROUNDS
        && answers.countAtLeast(SlownessRule.QUICK_NANOS, Delays.ROUNDS) <= LATE_ANSWERS_AT_REST
        && flushes.countAtLeast(0, Delays.ROUNDS) == 0;
  }

  Delays answers() {
    return answers;
  }

  Delays flushes() {
    return flushes;
  }

  long rounds() {
    return rounds;
  }

  long silentNanos() {
    return silentNanos;
  }

  long hungNanos() {
    return hungNanos;
  }

  String slowDirectory() {
    return slowDirectory;
  }
}

package io.millrace.replication.health;

import io.millrace.log.DiskDelay;
import java.util.concurrent.TimeUnit;

/** What one broker has measured of another, or of itself, with one entry for each round. */
final class BrokerDelays {
  /** Not a round number, so that probes do not always miss a stall that repeats on a timer. */
  static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(210);

  private final Delays answers = new Delays();
  private final Delays flushes = new Delays();
  private long rounds;
  private long silentNanos;
  private long hungNanos;
  private String slowDirectory = "";

  void answered(long nanos, DiskDelay disk) {
    rounds++;
    answers.add(nanos);
    flushes.add(disk.nanos());
    silentNanos = 0;
    hungNanos = disk.pendingNanos();
    if (disk.nanos() >= SlownessRule.HARMLESS_NANOS) {
      slowDirectory = disk.directory();
    }
  }

  /** Silence is counted in rounds, so a pause of the observer does not add to it. */
  void silent(long distanceNanos) {
    rounds++;
    silentNanos += ROUND_NANOS;
    answers.add(Math.max(0, silentNanos - distanceNanos));
    flushes.add(Delays.UNKNOWN);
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

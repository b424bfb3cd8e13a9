package io.millrace.metadata.image;

import java.util.Locale;

/**
 * Why a broker is much slower than its peers.
 *
 * @param delayMillis the broker's measured delay
 * @param usualMillis the usual delay of its peers
 * @param directory the log directory; empty if the cause is not a disk
 */
public record Slowness(Cause cause, long delayMillis, long usualMillis, String directory) {

  /** The names are stored, and sent between nodes. */
  public enum Cause {
    NO_ANSWER,
    SLOW_ANSWERS,
    HUNG_DISK,
    SLOW_DISK;

    /** The name in metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A clause for operators, such as "it answered in 340 ms (other brokers: 2 ms)". */
  public String reason() {
    String what =
        switch (cause) {
          case NO_ANSWER -> "it did not answer for ";
          case SLOW_ANSWERS -> "it answered in ";
          case HUNG_DISK -> "a write to " + directory + " hung for ";
          case SLOW_DISK -> "flushes of " + directory + " took ";
        };
    return what + delayMillis + " ms (other brokers: " + usualMillis + " ms)";
  }
}

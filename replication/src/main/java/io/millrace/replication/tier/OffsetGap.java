package io.millrace.replication.tier;

/**
 * Offsets whose records were uploaded, and are now missing or damaged.
 *
 * @param to one past the last of them, or {@link #UNKNOWN}
 */
public record OffsetGap(long from, long to) {
  public static final long UNKNOWN = Long.MAX_VALUE;

  @Override
  public String toString() {
    return to == UNKNOWN ? from + " and later" : from + " to " + (to - 1);
  }
}

package io.millrace.tools.perf;

/**
 * When each record is due. With a rate, the times are fixed in advance, so a stall counts against
 * every record that it delays. Measuring from the actual send would hide all but a few of them
 * (coordinated omission).
 *
 * @param rate records per second; 0 for as fast as possible
 * @param nanos the length of the run; a run with a rate still sends all that was due in this time
 */
record Schedule(long rate, long records, long nanos) {

  static final long UNLIMITED = Long.MAX_VALUE;

  boolean isPaced() {
    return rate > 0;
  }

  /** The time from the start at which a record is due. */
  long dueNanos(long index, long elapsedNanos) {
    return isPaced() ? Math.round(index * 1e9 / (double) rate) : elapsedNanos;
  }

  boolean includes(long index, long dueNanos) {
    return index < records && dueNanos < nanos;
  }
}

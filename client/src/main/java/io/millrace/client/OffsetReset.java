package io.millrace.client;

/**
 * Where a consumer starts if there is no committed offset, or if that offset is no longer in the
 * log; Kafka's {@code auto.offset.reset}.
 */
public enum OffsetReset {
  /** At the first record in the log. */
  EARLIEST,
  /** At the end of the log, with new records. */
  LATEST,
  /** No reset: {@link Consumer#poll} fails. */
  NONE
}

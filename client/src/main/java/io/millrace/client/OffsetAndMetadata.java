package io.millrace.client;

/**
 * A committed offset.
 *
 * @param offset the offset of the next record to read
 * @param leaderEpoch the leader epoch of the last record that was read, to detect a truncated log;
 *     -1 if unknown
 * @param metadata application-defined text; brokers limit its length
 */
public record OffsetAndMetadata(long offset, int leaderEpoch, String metadata) {

  public OffsetAndMetadata {
    if (offset < 0) {
      throw new IllegalArgumentException("offset " + offset + " is negative");
    }
  }

  /** An offset without metadata. */
  public OffsetAndMetadata(long offset) {
    this(offset, -1, "");
  }

  /** An offset with metadata. */
  public OffsetAndMetadata(long offset, String metadata) {
    this(offset, -1, metadata);
  }
}

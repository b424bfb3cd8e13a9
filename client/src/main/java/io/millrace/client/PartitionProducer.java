package io.millrace.client;

/**
 * An idempotent or transactional producer that is active in a partition.
 *
 * @param lastTimestamp of its last batch, in milliseconds since the Unix epoch
 * @param coordinatorEpoch the epoch of the coordinator that ended its last transaction; -1 if none
 *     did
 * @param transactionStart the first offset of its open transaction; -1 if none is open
 */
public record PartitionProducer(
    long producerId,
    int epoch,
    int lastSequence,
    long lastTimestamp,
    int coordinatorEpoch,
    long transactionStart) {

  /** Whether it has an open transaction in the partition. */
  public boolean hasTransaction() {
    return transactionStart >= 0;
  }
}

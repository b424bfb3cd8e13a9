package io.millrace.log;

/**
 * An aborted transaction.
 *
 * @param firstOffset of its records in the partition
 * @param lastOffset the offset of its abort marker
 * @param lastStableOffset the last stable offset when the marker was appended
 */
public record AbortedTransaction(
    long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}

package io.millrace.replication.follower;

/**
 * A follower's fetch position. The leader takes it to mean that everything below the offset is on
 * the follower's disk.
 *
 * @param lastFetchedEpoch the epoch of the last record below the offset, -1 when the log is empty
 * @param highWatermark the follower's high watermark; it needs an update only if the leader's is
 *     higher
 */
public record FetchPosition(
    long fetchOffset, int lastFetchedEpoch, long logStartOffset, long highWatermark) {}

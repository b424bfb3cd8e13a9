package io.millrace.client;

import org.jspecify.annotations.Nullable;

/**
 * Where the records of a tiered partition are, as its leader sees it.
 *
 * @param localStartOffset the first offset on the leader's disk
 * @param uploadedEndOffset the offset after the last uploaded record
 * @param lagBytes the size of the records that are not yet uploaded
 * @param lagMs how long the oldest of them has waited
 * @param errors the uploads and reads that have failed on this broker
 * @param lastError null if nothing has failed in the last five minutes
 */
public record PartitionTiers(
    int partition,
    long localStartOffset,
    long uploadedEndOffset,
    long localBytes,
    long remoteBytes,
    long lagBytes,
    long lagMs,
    long errors,
    @Nullable String lastError) {}

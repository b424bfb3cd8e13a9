package io.millrace.replication.tier;

import org.jspecify.annotations.Nullable;

/**
 * The state of a tiered replica. Its counters begin when the replica is opened.
 *
 * @param uploadedEnd one past the last uploaded record
 * @param lagBytes about how much is not uploaded yet
 * @param lagMs about how long the oldest of these records has waited
 * @param lastError null if nothing has failed in the last five minutes
 */
public record TierStatus(
    long localStartOffset,
    long localBytes,
    long remoteBytes,
    long uploadedEnd,
    long lagBytes,
    long lagMs,
    long uploadedBytes,
    long uploadErrors,
    long readErrors,
    @Nullable String lastError) {}

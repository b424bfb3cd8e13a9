package io.millrace.server.coordinator.transaction;

import org.jspecify.annotations.Nullable;

/**
 * A record of {@code __transaction_state}.
 *
 * @param value null if the transactional id has expired
 */
public record TransactionRecord(String transactionalId, @Nullable TransactionValue value) {}

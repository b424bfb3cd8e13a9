package io.millrace.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The clock of a broker.
 *
 * @param expiryTime the time by which its data expires; null right after its first start
 * @param doubt why it holds expiry; null if it trusts its clock
 */
public record BrokerClock(Instant time, @Nullable Instant expiryTime, @Nullable String doubt) {}

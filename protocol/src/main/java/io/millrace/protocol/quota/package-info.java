/** Quotas as brokers and clients name them (KIP-546). Immutable values; any thread. */
@NullMarked
package io.millrace.protocol.quota;

import org.jspecify.annotations.NullMarked;

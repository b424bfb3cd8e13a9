/**
 * What brokers and clients share of SASL: the keys and texts of SCRAM, and JAAS settings. Any
 * thread.
 */
@NullMarked
package io.millrace.protocol.sasl;

import org.jspecify.annotations.NullMarked;

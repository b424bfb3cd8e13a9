/**
 * SASL without sockets: the keys and texts that brokers and clients share, and the client's side of
 * each mechanism. Any thread.
 */
@NullMarked
package io.millrace.protocol.sasl;

import org.jspecify.annotations.NullMarked;

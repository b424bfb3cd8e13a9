/**
 * The receiver of a queue (KIP-932). {@code ShareQueue} faces the application. On the client's
 * loop, {@code Receiver} passes messages to the handlers, {@code ShareMembership} keeps it in the
 * group, and one {@code ShareSession} per broker fetches, renews and acknowledges.
 */
@NullMarked
package io.millrace.client.queue;

import org.jspecify.annotations.NullMarked;

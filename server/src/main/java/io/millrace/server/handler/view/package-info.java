/**
 * Queues for clients without KIP-932 (docs/design/queues.md). A fetch from a {@link
 * io.millrace.server.handler.QueueView} acquires messages for a share group, and a record that is
 * produced to it acknowledges one. A view stores nothing.
 */
@NullMarked
package io.millrace.server.handler.view;

import org.jspecify.annotations.NullMarked;

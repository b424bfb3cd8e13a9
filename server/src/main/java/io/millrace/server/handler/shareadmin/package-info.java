/**
 * Administers share partitions: APIs 90 to 92, and the deletion of share groups. The coordinator of
 * a group passes each request on to the leaders of the partitions; see {@code
 * docs/design/queues.md}.
 */
@NullMarked
package io.millrace.server.handler.shareadmin;

import org.jspecify.annotations.NullMarked;

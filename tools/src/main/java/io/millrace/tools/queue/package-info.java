/** The commands for queues. */
@NullMarked
package io.millrace.tools.queue;

import org.jspecify.annotations.NullMarked;

/**
 * Schedules the compaction of a directory's logs within the node's budget; {@code
 * io.millrace.log.compact} rewrites the segments. Runs on the cleaner loops, and hands changes of a
 * log's state to the append loop.
 */
@NullMarked
package io.millrace.log.cleaner;

import org.jspecify.annotations.NullMarked;

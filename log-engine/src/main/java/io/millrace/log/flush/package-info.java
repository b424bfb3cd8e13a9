/**
 * Brings the writes to the logs of a directory to its disk: decides when they are written and
 * flushed, and measures the flushes. Decides on the append loop, and hands the disk work to the
 * flush loops.
 */
@NullMarked
package io.millrace.log.flush;

import org.jspecify.annotations.NullMarked;

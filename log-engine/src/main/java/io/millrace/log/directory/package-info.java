/**
 * The log directories of a node: opens them, keeps the catalog of their logs, and drives the work
 * that these share, such as checkpoints, retention and the check for damaged data. Any thread looks
 * up logs; a directory in service belongs to its append loop.
 */
@NullMarked
package io.millrace.log.directory;

import org.jspecify.annotations.NullMarked;

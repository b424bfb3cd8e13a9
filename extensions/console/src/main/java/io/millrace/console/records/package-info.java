/**
 * Browses and searches the records of a topic. A search keeps nothing on the node between requests:
 * its cursor holds the offsets that remain. Runs on the HTTP workers.
 */
@NullMarked
package io.millrace.console.records;

import org.jspecify.annotations.NullMarked;

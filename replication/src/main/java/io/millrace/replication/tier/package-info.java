/**
 * The remote tier of a partition: uploads, retention and reads. Decisions are made on the append
 * loop of the partition's log, which never waits for the store. See docs/design/tiered-storage.md.
 */
@NullMarked
package io.millrace.replication.tier;

import org.jspecify.annotations.NullMarked;

/**
 * The Raft quorum of the metadata log: voters, elections and storage. Only this package and those
 * below it use Ratis. Ratis' applier thread applies entries to the store, one thread submits
 * proposals, and the maintenance thread starts the quorum and adds voters.
 */
@NullMarked
package io.millrace.metadata.quorum;

import org.jspecify.annotations.NullMarked;

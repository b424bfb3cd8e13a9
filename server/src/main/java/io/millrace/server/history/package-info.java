/**
 * Files beside a broker's logs by which it notices after a restart that something has gone back in
 * time: its position in the history of the metadata, and the mark of each directory. Background
 * threads write the files.
 */
@NullMarked
package io.millrace.server.history;

import org.jspecify.annotations.NullMarked;

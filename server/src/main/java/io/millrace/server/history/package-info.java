/**
 * Keeps a broker's position in the history of the metadata beside its logs, so that it notices
 * after a restart that the metadata have gone back in time. A background thread writes the files.
 */
@NullMarked
package io.millrace.server.history;

import org.jspecify.annotations.NullMarked;

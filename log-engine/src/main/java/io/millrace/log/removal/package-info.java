/**
 * Takes logs and their ends out of service: sets them aside, lists them, brings them back or erases
 * them. Any thread reads the list. Changes run under the lock of the log manager, on the flush
 * loop, or while a log is recovered.
 */
@NullMarked
package io.millrace.log.removal;

import org.jspecify.annotations.NullMarked;

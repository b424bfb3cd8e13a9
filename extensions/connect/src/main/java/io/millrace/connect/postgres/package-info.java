/**
 * What Millrace knows about PostgreSQL: which tables can be read and copied, and how rows are
 * written. It needs only JDBC, and runs on the caller's thread.
 */
@NullMarked
package io.millrace.connect.postgres;

import org.jspecify.annotations.NullMarked;

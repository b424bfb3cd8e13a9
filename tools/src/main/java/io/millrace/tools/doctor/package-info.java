/** Explains why a client cannot connect, and what puts a cluster at risk. Main thread. */
@NullMarked
package io.millrace.tools.doctor;

import org.jspecify.annotations.NullMarked;

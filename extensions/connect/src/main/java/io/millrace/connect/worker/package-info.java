/**
 * The parts of a worker that need none of Kafka's classes. Main thread, unless a class says that it
 * is thread-safe.
 */
@NullMarked
package io.millrace.connect.worker;

import org.jspecify.annotations.NullMarked;

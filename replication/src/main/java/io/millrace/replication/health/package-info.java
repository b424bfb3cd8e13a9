/**
 * Measures other brokers and finds those that are much slower than their peers. Runs on a loop of
 * its own.
 */
@NullMarked
package io.millrace.replication.health;

import org.jspecify.annotations.NullMarked;

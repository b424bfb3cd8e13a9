/**
 * Runs the same workloads with Millrace's Java client and with kafka-clients, in the benchmark's
 * process.
 */
@NullMarked
package io.millrace.bench.client;

import org.jspecify.annotations.NullMarked;

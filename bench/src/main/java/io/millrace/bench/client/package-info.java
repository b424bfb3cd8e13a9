/** The same work for Millrace's Java client and for kafka-clients, in the benchmark's process. */
@NullMarked
package io.millrace.bench.client;

import org.jspecify.annotations.NullMarked;

/** Loads that work on any broker that speaks the Kafka protocol. A failed send fails the run. */
@NullMarked
package io.millrace.bench.workload;

import org.jspecify.annotations.NullMarked;

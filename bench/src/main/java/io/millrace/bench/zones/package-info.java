/** Measures the traffic between racks, and what the relay saves and costs. */
@NullMarked
package io.millrace.bench.zones;

import org.jspecify.annotations.NullMarked;

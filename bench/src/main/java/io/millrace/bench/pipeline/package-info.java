/** Runs and measures the pipeline in {@code examples/order-totals}, on the main thread. */
@NullMarked
package io.millrace.bench.pipeline;

import org.jspecify.annotations.NullMarked;

/** Measured values, and their table and chart. */
@NullMarked
package io.millrace.bench.report;

import org.jspecify.annotations.NullMarked;

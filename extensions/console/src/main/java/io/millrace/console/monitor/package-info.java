/**
 * Health checks, metrics for Prometheus, and what the overview shows of the past. Runs on HTTP
 * workers.
 */
@NullMarked
package io.millrace.console.monitor;

import org.jspecify.annotations.NullMarked;

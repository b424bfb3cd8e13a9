/**
 * Measures any cluster that speaks the Kafka protocol. The main thread sends or reads, and a timer
 * prints the progress.
 */
@NullMarked
package io.millrace.tools.perf;

import org.jspecify.annotations.NullMarked;

/**
 * Kafka's scripts in the container image, as far as health checks and set-up containers use them.
 * Most are translated to {@code millrace} commands. Runs on the main thread.
 */
@NullMarked
package io.millrace.tools.scripts;

import org.jspecify.annotations.NullMarked;

/**
 * Configures a node from environment variables, including those of Kafka's container images. Runs
 * on the command's thread.
 */
@NullMarked
package io.millrace.tools.environment;

import org.jspecify.annotations.NullMarked;

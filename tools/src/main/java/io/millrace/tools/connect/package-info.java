/** The commands for Kafka Connect: its worker, plugins and connectors. Main thread. */
@NullMarked
package io.millrace.tools.connect;

import org.jspecify.annotations.NullMarked;

/** Reads the state of connectors from the internal topics of Kafka Connect, on HTTP workers. */
@NullMarked
package io.millrace.console.connect;

import org.jspecify.annotations.NullMarked;

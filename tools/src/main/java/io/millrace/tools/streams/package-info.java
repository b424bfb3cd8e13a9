/** The commands for Kafka Streams applications. They run on the main thread. */
@NullMarked
package io.millrace.tools.streams;

import org.jspecify.annotations.NullMarked;

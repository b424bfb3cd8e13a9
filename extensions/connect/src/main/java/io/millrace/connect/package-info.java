/** Runs Apache's Kafka Connect: what the packages below share. Nodes use none of it. */
@NullMarked
package io.millrace.connect;

import org.jspecify.annotations.NullMarked;

/** Adapters for code that was written for Kafka's client. Needs {@code kafka-clients}. */
@NullMarked
package io.millrace.client.kafka;

import org.jspecify.annotations.NullMarked;

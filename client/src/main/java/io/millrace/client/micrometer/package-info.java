/** Publishes the metrics of clients. Needs {@code io.micrometer:micrometer-core}. */
@NullMarked
package io.millrace.client.micrometer;

import org.jspecify.annotations.NullMarked;

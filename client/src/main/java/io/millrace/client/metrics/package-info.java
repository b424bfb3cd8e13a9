/** Collects the measurements of a client. Not part of the public API. */
@NullMarked
package io.millrace.client.metrics;

import org.jspecify.annotations.NullMarked;

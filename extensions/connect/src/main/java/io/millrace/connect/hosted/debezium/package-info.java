/**
 * Classes that implement Debezium's interfaces. {@link io.millrace.connect.RuntimeLoader} loads
 * them below the plugin that asks for them, so no other package may use them.
 */
@NullMarked
package io.millrace.connect.hosted.debezium;

import org.jspecify.annotations.NullMarked;

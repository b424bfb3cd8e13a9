/**
 * Classes shared by the subpackages, which install and run Apache's Kafka Connect. Nodes do not use
 * them.
 */
@NullMarked
package io.millrace.connect;

import org.jspecify.annotations.NullMarked;

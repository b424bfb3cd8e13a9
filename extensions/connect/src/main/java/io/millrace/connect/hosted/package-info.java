/**
 * The classes that are loaded together with the downloaded runtime, and run on its threads. Only
 * they may import Kafka, and no other package may import them.
 */
@NullMarked
package io.millrace.connect.hosted;

import org.jspecify.annotations.NullMarked;

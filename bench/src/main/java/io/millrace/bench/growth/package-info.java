/** Finds what grows in a node with its data or its uptime. Each load has a thread of its own. */
@NullMarked
package io.millrace.bench.growth;

import org.jspecify.annotations.NullMarked;

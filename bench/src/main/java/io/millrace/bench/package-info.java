/** The command behind {@code bench/run}. */
@NullMarked
package io.millrace.bench;

import org.jspecify.annotations.NullMarked;

/** Marks what programs outside Millrace may rely on. */
@NullMarked
package io.millrace.api;

import org.jspecify.annotations.NullMarked;

/** Turns what is left of the metadata into the first state of a new quorum. Pure. */
@NullMarked
package io.millrace.metadata.recovery;

import org.jspecify.annotations.NullMarked;

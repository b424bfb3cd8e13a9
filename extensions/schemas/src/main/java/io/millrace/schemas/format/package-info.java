/** Formats that a user chooses for keys and values. Any thread. */
@NullMarked
package io.millrace.schemas.format;

import org.jspecify.annotations.NullMarked;

/** Reads the files and paths that people give to commands. Main thread. */
@NullMarked
package io.millrace.tools.input;

import org.jspecify.annotations.NullMarked;

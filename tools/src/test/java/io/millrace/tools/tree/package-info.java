/** Rules that hold for the whole tree of commands. The steps are in resources/transcripts. */
@NullMarked
package io.millrace.tools.tree;

import org.jspecify.annotations.NullMarked;

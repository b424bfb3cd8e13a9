/**
 * {@code millrace secure}: creates certificates and an administrator, edits the files of nodes, and
 * checks the result.
 */
@NullMarked
package io.millrace.tools.secure;

import org.jspecify.annotations.NullMarked;

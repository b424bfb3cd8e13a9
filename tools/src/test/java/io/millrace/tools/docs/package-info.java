/** Checks the manual against the code, and generates its reference pages. */
@NullMarked
package io.millrace.tools.docs;

import org.jspecify.annotations.NullMarked;

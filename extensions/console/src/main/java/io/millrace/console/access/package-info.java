/** Who may use HTTP, and clients that act for these users. Any thread. */
@NullMarked
package io.millrace.console.access;

import org.jspecify.annotations.NullMarked;

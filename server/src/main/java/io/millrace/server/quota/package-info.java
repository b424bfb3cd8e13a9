/**
 * Measures what clients use, and computes how long they must wait. Any thread; see decision 235.
 */
@NullMarked
package io.millrace.server.quota;

import org.jspecify.annotations.NullMarked;

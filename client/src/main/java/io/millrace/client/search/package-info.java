/**
 * Selects records by their content, for the console and {@code millrace consume}. It is not part of
 * the client's API, and needs jackson-core. All classes are immutable.
 */
@NullMarked
package io.millrace.client.search;

import org.jspecify.annotations.NullMarked;

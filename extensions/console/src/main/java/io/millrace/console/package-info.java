/**
 * The HTTP listener of a node: the web console, its API, metrics and probes. This package connects
 * the parts.
 */
@NullMarked
package io.millrace.console;

import org.jspecify.annotations.NullMarked;

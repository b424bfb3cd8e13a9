/**
 * An HTTP server with a table of routes. Connections have a thread of their own, and handlers run
 * on workers.
 */
@NullMarked
package io.millrace.console.http;

import org.jspecify.annotations.NullMarked;

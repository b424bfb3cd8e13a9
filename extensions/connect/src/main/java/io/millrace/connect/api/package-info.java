/** Configs of connectors, and the client for a worker's REST API. Runs on the caller's thread. */
@NullMarked
package io.millrace.connect.api;

import org.jspecify.annotations.NullMarked;

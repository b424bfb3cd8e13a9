/**
 * Reports on a cluster, built from the answers of {@link io.millrace.client.Admin}, for the command
 * line and for HTTP. No method blocks. The futures may complete on the loop of the client, and fail
 * with a {@link java.util.concurrent.CompletionException} around the cause.
 */
@NullMarked
package io.millrace.client.report;

import org.jspecify.annotations.NullMarked;

/**
 * The routes under {@code /api/v1}, one class per subject, and the files of the pages. Handlers run
 * on the HTTP workers and act through the caller's own clients. {@code openapi.yaml} describes the
 * records that they read and return.
 */
@NullMarked
package io.millrace.console.api;

import org.jspecify.annotations.NullMarked;

/**
 * The APIs that read and watch the metadata store. Clients cannot write to it: the store is the
 * cluster's own.
 */
@NullMarked
package io.millrace.server.handler.metadata;

import org.jspecify.annotations.NullMarked;

/**
 * Decides what a client may do. Any thread. {@code handler.access} has the permissions that each
 * API needs.
 */
@NullMarked
package io.millrace.server.acl;

import org.jspecify.annotations.NullMarked;

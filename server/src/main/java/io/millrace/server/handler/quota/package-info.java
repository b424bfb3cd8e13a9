/** The APIs that list and change quotas (KIP-546). They run on the network loops. */
@NullMarked
package io.millrace.server.handler.quota;

import org.jspecify.annotations.NullMarked;

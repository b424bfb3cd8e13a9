/**
 * TLS for clients and nodes. {@link io.millrace.protocol.tls.TlsContext} reads the certificates,
 * {@link io.millrace.protocol.tls.TlsPort} accepts connections, and {@link
 * io.millrace.protocol.tls.NodeTrust} decides who is a node of the cluster.
 */
@NullMarked
package io.millrace.protocol.tls;

import org.jspecify.annotations.NullMarked;

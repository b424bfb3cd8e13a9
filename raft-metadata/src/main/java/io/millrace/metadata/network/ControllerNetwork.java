package io.millrace.metadata.network;

import io.millrace.protocol.network.NetworkLoops;
import io.millrace.protocol.tls.NodeTrust;
import org.jspecify.annotations.Nullable;

/**
 * The threads and the security of a node's connections to and from controller ports.
 *
 * @param trust null for plain connections
 */
public record ControllerNetwork(NetworkLoops loops, @Nullable NodeTrust trust) {}

package io.millrace.protocol.network;

import org.jspecify.annotations.Nullable;

/**
 * The broker that a connection is meant for.
 *
 * @param clusterId null if it is not known yet
 */
public record ExpectedNode(@Nullable String clusterId, int nodeId) {}

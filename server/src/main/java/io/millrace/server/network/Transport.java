package io.millrace.server.network;

import io.millrace.protocol.security.SecurityProtocol;
import io.millrace.server.identity.Identity;

/**
 * What is known about a connection before its first request.
 *
 * @param protocol what the connection uses. It differs from the protocol of the listener for nodes,
 *     which need no login, and for plain connections while a cluster is being secured.
 * @param identity from the client's certificate; anonymous without one
 */
record Transport(SecurityProtocol protocol, Identity identity) {}

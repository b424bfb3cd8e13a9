package io.millrace.console.http;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * The other end of a connection.
 *
 * @param localAddress the address of this machine that it connected to
 * @param certificate its verified certificate, if it has one
 */
public record Remote(
    InetAddress address,
    InetAddress localAddress,
    boolean usesTls,
    @Nullable X509Certificate certificate) {}

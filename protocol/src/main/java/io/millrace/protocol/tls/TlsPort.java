package io.millrace.protocol.tls;

import io.netty.channel.Channel;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of connections that a port accepts. Thread-safe.
 *
 * @param clients null if clients cannot use TLS here
 * @param nodes null if nodes cannot authenticate here
 * @param self null if the node does not connect to itself here
 * @param cryptography runs the slow steps of the handshakes of clients, so that they do not delay
 *     requests
 * @param nodeCryptography the same for peers that claim to be nodes, so that these do not wait
 *     behind clients. Anybody can make that claim.
 */
public record TlsPort(
    @Nullable TlsContext clients,
    @Nullable NodeTrust nodes,
    @Nullable SelfPass self,
    boolean acceptsPlain,
    PendingHandshakes pending,
    Executor cryptography,
    Executor nodeCryptography) {

  /**
   * Receives at most one call for a connection, on its loop. An accepted connection gets its
   * handlers at the end of the pipeline.
   */
  public interface Outcome {
    void plain();

    /**
     * @param certificate null if the client has none
     * @throws CertificateException to refuse the client
     */
    void client(@Nullable X509Certificate certificate) throws CertificateException;

    /**
     * @param id the proven id, or {@link NodeRule#ANY_NODE}
     */
    void node(int id);

    /** The connection is closed afterwards. */
    void refused(String reason);
  }

  /** Finds out who is at the other end of a new connection. */
  public void accept(Channel channel, Outcome outcome) {
    TlsGate gate = new TlsGate(this, channel, outcome);
    channel.pipeline().addLast(gate.new FirstByte(), gate);
  }
}

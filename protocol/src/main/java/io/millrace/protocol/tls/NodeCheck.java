package io.millrace.protocol.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts only nodes of this cluster. Host names are not checked: a node is known by its
 * certificate, at any address. Thread-safe.
 */
final class NodeCheck extends X509ExtendedTrustManager {
  private final Supplier<Credentials> credentials;
  private final NodeRule rule;

  NodeCheck(Supplier<Credentials> credentials, NodeRule rule) {
    this.credentials = credentials;
    this.rule = rule;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    Credentials now = credentials.get();
    now.peers().checkClientTrusted(chain, authType);
    rule.nodeOf(chain[0], now.certificate());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    Credentials now = credentials.get();
    now.peers().checkServerTrusted(chain, authType);
    rule.nodeOf(chain[0], now.certificate());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return credentials.get().peers().getAcceptedIssuers();
  }
}

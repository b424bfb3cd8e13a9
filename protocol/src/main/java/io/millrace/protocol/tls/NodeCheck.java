package io.millrace.protocol.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts only nodes of this cluster. Host names are not checked: a node is known by its
 * certificate, at any address. Thread-safe.
 */
final class NodeCheck extends X509ExtendedTrustManager {
  private final Credentials credentials;
  private final NodeRule rule;
  private final KeyRevocations revoked;

  NodeCheck(Credentials credentials, NodeRule rule, KeyRevocations revoked) {
    this.revoked = revoked;
    this.credentials = credentials;
    this.rule = rule;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    credentials.peers().checkClientTrusted(chain, authType);
    revoked.check(chain[0]);
    rule.nodeOf(chain[0], credentials.certificate());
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
    credentials.peers().checkServerTrusted(chain, authType);
    revoked.check(chain[0]);
    rule.nodeOf(chain[0], credentials.certificate());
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
    return credentials.peers().getAcceptedIssuers();
  }
}

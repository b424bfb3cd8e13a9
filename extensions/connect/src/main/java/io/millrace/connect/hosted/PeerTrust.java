package io.millrace.connect.hosted;

import io.millrace.connect.worker.WorkerSettings;
import java.security.KeyStore;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactorySpi;
import javax.net.ssl.X509TrustManager;

/**
 * Accepts a certificate if its key is that of a worker. A trust store would not do, because Connect
 * reads it once and workers join later.
 */
final class PeerTrust extends TrustManagerFactorySpi implements X509TrustManager {
  private final Peers peers;

  private PeerTrust(Peers peers) {
    this.peers = peers;
  }

  /**
   * Registers this class through a security provider, because Connect's settings can select a trust
   * manager only by its algorithm name.
   */
  static void register(Peers peers) {
    Security.addProvider(new Registration(new PeerTrust(peers)));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (chain.length == 0 || !peers.isWorker(chain[0].getPublicKey())) {
      throw new CertificateException("the certificate is not that of a worker in this group");
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }

  @Override
  protected TrustManager[] engineGetTrustManagers() {
    return new TrustManager[] {this};
  }

  @Override
  protected void engineInit(KeyStore unused) {}

  @Override
  protected void engineInit(ManagerFactoryParameters unused) {}

  private static final class Registration extends Provider {
    Registration(PeerTrust trust) {
      super(WorkerSettings.PEER_TRUST, "1", "Trusts the workers of one group");
      putService(
          new Service(
              this,
              "TrustManagerFactory",
              WorkerSettings.PEER_TRUST,
              PeerTrust.class.getName(),
              null,
              null) {
            @Override
            public Object newInstance(Object unused) {
              return trust;
            }
          });
    }
  }
}

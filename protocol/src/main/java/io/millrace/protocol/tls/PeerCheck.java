package io.millrace.protocol.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts certificates from trusted authorities unless they have expired or are revoked. Each
 * refusal names the certificate and the reason. Immutable.
 */
final class PeerCheck extends X509ExtendedTrustManager {
  /** The key exchange that the JDK reports for TLS 1.3. */
  static final String ANY_KEY_EXCHANGE = "UNKNOWN";

  private interface Validation {
    void run() throws CertificateException;
  }

  private final X509ExtendedTrustManager authorities;
  private final List<X509CRL> revocations;

  PeerCheck(X509ExtendedTrustManager authorities, List<X509CRL> revocations) {
    this.authorities = authorities;
    this.revocations = revocations;
  }

  static String describe(X509Certificate certificate) {
    return "the certificate '" + certificate.getSubjectX500Principal().getName() + "'";
  }

  static void checkDates(X509Certificate certificate) throws CertificateException {
    try {
      certificate.checkValidity();
    } catch (CertificateExpiredException e) {
      throw new CertificateException(
          describe(certificate) + " expired at " + certificate.getNotAfter().toInstant(), e);
    } catch (CertificateNotYetValidException e) {
      throw new CertificateException(
          describe(certificate)
              + " is not valid before "
              + certificate.getNotBefore().toInstant()
              + ". Check the clocks",
          e);
    }
  }

  private void check(X509Certificate[] chain, Validation validation) throws CertificateException {
    checkDates(chain[0]);
    for (X509Certificate certificate : chain) {
      if (revocations.stream().anyMatch(list -> list.isRevoked(certificate))) {
        throw new CertificateException(describe(certificate) + " is revoked");
      }
    }
    try {
      validation.run();
    } catch (CertificateException e) {
      throw new CertificateException(
          describe(chain[0]) + explain(chain[0], String.valueOf(e.getMessage())), e);
    }
  }

  /** The JDK distinguishes these failures only by their messages. */
  private static String explain(X509Certificate certificate, String failure) {
    if (failure.startsWith("PKIX path building")
        || failure.contains("trust anchor")
        || failure.contains("signature check")) {
      return " is signed by '"
          + certificate.getIssuerX500Principal().getName()
          + "', which is not trusted. Check "
          + TlsKeys.TRUSTSTORE;
    }
    if (failure.startsWith("No subject alternative") || failure.startsWith("No name matching")) {
      return " is for another host ("
          + failure
          + "). Connect by a name in the certificate, or add this name to it";
    }
    return " is not acceptable: " + failure;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, () -> authorities.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, () -> authorities.checkClientTrusted(chain, authType, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> authorities.checkClientTrusted(chain, authType, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, authType, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, authType, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }
}

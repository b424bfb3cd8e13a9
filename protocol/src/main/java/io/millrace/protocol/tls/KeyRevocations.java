package io.millrace.protocol.tls;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Public keys that are refused in any certificate. A hash of the whole certificate would not do:
 * its holder can change an ECDSA signature and keep it valid. Thread-safe.
 */
public final class KeyRevocations {
  private final Set<String> hashes = ConcurrentHashMap.newKeySet();

  KeyRevocations() {}

  /** The SHA-256 hash of a certificate's public key, in hexadecimal. */
  public static String hashOf(X509Certificate certificate) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(certificate.getPublicKey().getEncoded()));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  void add(Collection<String> more) {
    hashes.addAll(more);
  }

  boolean contains(X509Certificate certificate) {
    return !hashes.isEmpty() && hashes.contains(hashOf(certificate));
  }

  void check(X509Certificate certificate) throws CertificateException {
    if (contains(certificate)) {
      throw new CertificateException(PeerCheck.describe(certificate) + " is revoked");
    }
  }
}

package io.millrace.protocol.tls;

import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * What one end presents and what it accepts, from one reading of its files.
 *
 * @param keys null for a client without a certificate
 */
record Credentials(StoreFiles files, StoreFiles.@Nullable Keys keys, PeerCheck peers) {

  static Credentials of(StoreFiles files) {
    return new Credentials(
        files, files.keys(), new PeerCheck(files.authorities(), files.revocations()));
  }

  StoreFiles.Keys requiredKeys() {
    if (keys == null) {
      throw new IllegalArgumentException(
          TlsKeys.KEYSTORE
              + " is not set. Set it to a file with the private key and the certificate, or run: millrace secure");
    }
    return keys;
  }

  X509Certificate certificate() {
    return requiredKeys().chain().get(0);
  }
}

package io.millrace.console;

import io.millrace.protocol.tls.TestAuthority;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** TLS for the HTTP clients of tests. */
final class ClientTls {
  private ClientTls() {}

  static SSLContext of(TestAuthority authority, TestAuthority.@Nullable Issued own)
      throws Exception {
    char[] password = "test".toCharArray();
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setCertificateEntry("authority", authority.root().certificate());
    if (own != null) {
      store.setKeyEntry("own", own.key(), password, new X509Certificate[] {own.certificate()});
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }
}

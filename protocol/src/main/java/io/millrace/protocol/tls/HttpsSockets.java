package io.millrace.protocol.tls;

import io.millrace.protocol.security.SecuritySettings;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** TLS for the JDK's HTTP connections, with the stores that {@code ssl.*} settings name. */
public final class HttpsSockets {
  private HttpsSockets() {}

  /**
   * Reads the stores.
   *
   * @throws IllegalArgumentException with the setting that is wrong
   */
  public static SSLSocketFactory of(SecuritySettings settings) {
    Credentials own = Credentials.of(new StoreFiles(settings));
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          own.keys() == null ? null : own.keys().managers().getKeyManagers(),
          new TrustManager[] {own.peers()},
          null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
    }
  }
}

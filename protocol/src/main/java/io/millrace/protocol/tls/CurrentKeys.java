package io.millrace.protocol.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Presents the newest certificate, for a library that creates its TLS context only once.
 * Thread-safe.
 */
final class CurrentKeys extends X509ExtendedKeyManager {
  private final TlsContext context;

  CurrentKeys(TlsContext context) {
    this.context = context;
  }

  private X509ExtendedKeyManager current() {
    return (X509ExtendedKeyManager)
        context.credentials().requiredKeys().managers().getKeyManagers()[0];
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return current().getClientAliases(type, issuers);
  }

  @Override
  public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return current().chooseClientAlias(types, issuers, socket);
  }

  @Override
  public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
    return current().chooseEngineClientAlias(types, issuers, engine);
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return current().getServerAliases(type, issuers);
  }

  @Override
  public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return current().chooseServerAlias(type, issuers, socket);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return current().getCertificateChain(alias);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return current().getPrivateKey(alias);
  }
}

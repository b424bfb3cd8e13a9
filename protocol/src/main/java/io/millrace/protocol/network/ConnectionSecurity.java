package io.millrace.protocol.network;

import io.millrace.concurrent.Clock;
import io.millrace.protocol.sasl.ClientLogin;
import io.millrace.protocol.security.SecuritySettings;
import io.millrace.protocol.tls.NodeTrust;
import io.millrace.protocol.tls.SelfPass;
import io.millrace.protocol.tls.TlsContext;
import io.millrace.protocol.tls.TlsKeys;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * How outgoing connections are secured. Created once for all connections of a client. Thread-safe.
 */
public final class ConnectionSecurity {
  /** No encryption and no login. */
  public static final ConnectionSecurity NONE = new ConnectionSecurity((channel, host, port) -> {});

  /** Adds handlers at the start of a new connection's pipeline. */
  private interface Transport {
    void secure(Channel channel, String host, int port);
  }

  private final Transport transport;

  private final @Nullable SaslLogin login;

  private ConnectionSecurity(Transport transport) {
    this(transport, null);
  }

  private ConnectionSecurity(Transport transport, @Nullable SaslLogin login) {
    this.login = login;
    this.transport = transport;
  }

  /** Whether a client setting is one of those that {@link #of} reads. */
  public static boolean reads(String key) {
    return key.equals(SecuritySettings.PROTOCOL)
        || TlsKeys.OF_CLIENTS.contains(key)
        || ClientLogin.reads(key);
  }

  /**
   * Checks the settings and reads the files that they name.
   *
   * @throws IllegalArgumentException with the setting to change
   */
  public static ConnectionSecurity of(SecuritySettings settings) {
    return of(settings, settings.protocol().usesTls() ? TlsContext.ofClient(settings) : null);
  }

  /** The same with certificates that are already loaded; null for no TLS. */
  public static ConnectionSecurity of(SecuritySettings settings, @Nullable TlsContext tls) {
    SaslLogin login =
        settings.protocol().usesSasl()
            ? new SaslLogin(ClientLogin.of(settings, Clock.system()))
            : null;
    return new ConnectionSecurity(tls == null ? NONE.transport : tls::secure, login);
  }

  /** For the connections of a broker to other brokers. */
  public static ConnectionSecurity of(NodeTrust trust) {
    return new ConnectionSecurity(trust::secure);
  }

  /** For the connections of a broker to itself. */
  public static ConnectionSecurity of(SelfPass pass) {
    return new ConnectionSecurity((channel, host, port) -> pass.show(channel));
  }

  void secure(Channel channel, String host, int port) {
    transport.secure(channel, host, port);
  }

  /** Null without SASL. */
  @Nullable SaslLogin login() {
    return login;
  }
}

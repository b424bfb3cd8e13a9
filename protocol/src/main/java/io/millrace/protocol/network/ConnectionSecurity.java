package io.millrace.protocol.network;

import io.millrace.protocol.security.SecuritySettings;

/**
 * How outgoing connections are secured. Created once for all connections of a client. Thread-safe.
 */
public final class ConnectionSecurity {
  /** No encryption and no login. */
  public static final ConnectionSecurity NONE = new ConnectionSecurity();

  private ConnectionSecurity() {}

  /** Whether a client setting is one of those that {@link #of} reads. */
  public static boolean reads(String key) {
    return key.equals(SecuritySettings.PROTOCOL);
  }

  /**
   * Checks the settings and reads the files that they name.
   *
   * @throws IllegalArgumentException with the setting to change
   */
  public static ConnectionSecurity of(SecuritySettings settings) {
    if (settings.protocol().usesTls()) {
      throw new IllegalArgumentException("TLS is not supported yet");
    }
    if (settings.protocol().usesSasl()) {
      throw new IllegalArgumentException("SASL is not supported yet");
    }
    return NONE;
  }
}

package io.millrace.protocol.tls;

import io.millrace.protocol.security.SecuritySettings;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLException;

/**
 * Chooses the TLS implementation, versions and ciphers. BoringSSL is used if netty-tcnative is on
 * the class path and {@code ssl.provider} is not set.
 */
final class Engines {
  /** Only ciphers with forward secrecy and authenticated encryption, the fastest first. */
  private static final String DEFAULT_CIPHERS =
      """
      TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384, TLS_CHACHA20_POLY1305_SHA256,
      TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
      TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
      TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256
      """;

  /** The default is 20,480, and the JDK keeps each session with its certificates for a day. */
  private static final int CACHED_SESSIONS = 1_000;

  private Engines() {}

  static boolean usesBoringSsl(SecuritySettings settings) {
    return settings.get(TlsKeys.PROVIDER, "").isEmpty() && OpenSsl.isAvailable();
  }

  /** Older versions are dropped, not refused: many files for Kafka still list them. */
  private static List<String> protocols(SecuritySettings settings) {
    List<String> given = list(settings, TlsKeys.PROTOCOLS, TlsKeys.DEFAULT_PROTOCOLS);
    List<String> usable =
        given.stream().filter(name -> name.equals("TLSv1.2") || name.equals("TLSv1.3")).toList();
    if (usable.isEmpty()) {
      throw new IllegalArgumentException(
          TlsKeys.PROTOCOLS + " is " + given + ", must include TLSv1.2 or TLSv1.3");
    }
    return usable;
  }

  private static List<String> list(SecuritySettings settings, String key, String defaultValue) {
    String text = settings.get(key, "");
    return Arrays.stream((text.isEmpty() ? defaultValue : text).split(","))
        .map(String::strip)
        .toList();
  }

  static SslContext build(SslContextBuilder builder, SecuritySettings settings) {
    String providerName = settings.get(TlsKeys.PROVIDER, "");
    if (!providerName.isEmpty()) {
      Provider provider = Security.getProvider(providerName);
      if (provider == null) {
        throw new IllegalArgumentException(
            TlsKeys.PROVIDER + " is '" + providerName + "', which this JVM does not have");
      }
      builder.sslContextProvider(provider);
    }
    List<String> ciphers = list(settings, TlsKeys.CIPHERS, DEFAULT_CIPHERS);
    try {
      SslContext context =
          builder
              .sslProvider(usesBoringSsl(settings) ? SslProvider.OPENSSL : SslProvider.JDK)
              .protocols(protocols(settings))
              .sessionCacheSize(CACHED_SESSIONS)
              .ciphers(ciphers, SupportedCipherSuiteFilter.INSTANCE)
              .build();
      if (context.cipherSuites().isEmpty()) {
        throw new IllegalArgumentException(
            TlsKeys.CIPHERS + " is " + ciphers + ", none of which is available");
      }
      return context;
    } catch (SSLException e) {
      throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
    }
  }
}

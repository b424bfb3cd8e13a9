package io.millrace.protocol.tls;

import java.util.Set;

/**
 * The names of the TLS settings. They are Kafka's, and librdkafka's for the key file and the
 * revocation list.
 */
public final class TlsKeys {
  public static final String KEYSTORE = "ssl.keystore.location";
  public static final String KEYSTORE_TYPE = "ssl.keystore.type";
  public static final String KEYSTORE_PASSWORD = "ssl.keystore.password";
  public static final String KEY_PASSWORD = "ssl.key.password";
  public static final String KEY = "ssl.keystore.key";
  public static final String KEY_FILE = "ssl.key.location";
  public static final String CHAIN = "ssl.keystore.certificate.chain";
  public static final String TRUSTSTORE = "ssl.truststore.location";
  public static final String TRUSTSTORE_TYPE = "ssl.truststore.type";
  public static final String TRUSTSTORE_PASSWORD = "ssl.truststore.password";
  public static final String AUTHORITIES = "ssl.truststore.certificates";
  public static final String REVOCATIONS = "ssl.crl.location";
  public static final String PROTOCOLS = "ssl.enabled.protocols";
  public static final String CIPHERS = "ssl.cipher.suites";
  public static final String PROVIDER = "ssl.provider";
  public static final String HOST_CHECK = "ssl.endpoint.identification.algorithm";
  public static final String CLIENT_AUTH = "ssl.client.auth";

  /** The settings that apply to a client. */
  public static final Set<String> OF_CLIENTS =
      Set.of(
          KEYSTORE,
          KEYSTORE_TYPE,
          KEYSTORE_PASSWORD,
          KEY_PASSWORD,
          KEY,
          KEY_FILE,
          CHAIN,
          TRUSTSTORE,
          TRUSTSTORE_TYPE,
          TRUSTSTORE_PASSWORD,
          AUTHORITIES,
          REVOCATIONS,
          PROTOCOLS,
          CIPHERS,
          PROVIDER,
          HOST_CHECK);

  public static final String DEFAULT_PROTOCOLS = "TLSv1.2,TLSv1.3";

  private TlsKeys() {}
}

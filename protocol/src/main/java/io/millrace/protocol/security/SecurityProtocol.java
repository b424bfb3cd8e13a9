package io.millrace.protocol.security;

import org.jspecify.annotations.Nullable;

/** Whether a connection is encrypted, and whether it begins with a login. Kafka's names. */
public enum SecurityProtocol {
  PLAINTEXT,
  SSL,
  SASL_PLAINTEXT,
  SASL_SSL;

  /** All names, for messages. */
  public static final String NAMES = "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL";

  /** The protocol with this name, in upper or lower case; null if there is none. */
  public static @Nullable SecurityProtocol find(String name) {
    for (SecurityProtocol protocol : values()) {
      if (protocol.name().equalsIgnoreCase(name.trim())) {
        return protocol;
      }
    }
    return null;
  }

  public boolean usesTls() {
    return this == SSL || this == SASL_SSL;
  }

  public boolean usesSasl() {
    return this == SASL_PLAINTEXT || this == SASL_SSL;
  }
}

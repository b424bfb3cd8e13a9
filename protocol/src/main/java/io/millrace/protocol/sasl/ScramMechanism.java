package io.millrace.protocol.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The SCRAM mechanisms of Kafka (KIP-84), with the functions of RFC 5802. */
public enum ScramMechanism {
  SHA_256(1, 256),
  SHA_512(2, 512);

  /** The fewest iterations that a credential may have, and the default. */
  public static final int MIN_ITERATIONS = 4_096;

  /** The most iterations that a credential may have. */
  public static final int MAX_ITERATIONS = 16_384;

  private final int id;
  private final int bits;

  ScramMechanism(int id, int bits) {
    this.id = id;
    this.bits = bits;
  }

  /** The mechanism with this number in the APIs for credentials; null if there is none. */
  public static @Nullable ScramMechanism forId(int id) {
    return Arrays.stream(values()).filter(one -> one.id == id).findAny().orElse(null);
  }

  /** The mechanism with a name like {@code SCRAM-SHA-256}; null if there is none. */
  public static @Nullable ScramMechanism forName(String name) {
    return Arrays.stream(values())
        .filter(one -> one.saslName().equals(name))
        .findAny()
        .orElse(null);
  }

  public byte id() {
    return (byte) id;
  }

  /** The value for {@code sasl.mechanism}. */
  public String saslName() {
    return "SCRAM-SHA-" + bits;
  }

  /** The length of all keys, proofs and signatures. */
  public int keyBytes() {
    return bits / Byte.SIZE;
  }

  /** Takes milliseconds, so not for event loops. As in Kafka, the password is not normalized. */
  public byte[] saltedPassword(String password, byte[] salt, int iterations) {
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
          .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  public byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA" + bits);
      mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  public byte[] hash(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-" + bits).digest(bytes);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  /** What a client sends to show that it knows the password. */
  public byte[] clientProof(byte[] saltedPassword, String authMessage) {
    byte[] clientKey = clientKey(saltedPassword);
    return xor(clientKey, hmac(hash(clientKey), authMessage));
  }

  byte[] clientKey(byte[] saltedPassword) {
    return hmac(saltedPassword, "Client Key");
  }

  static byte[] xor(byte[] one, byte[] other) {
    byte[] result = new byte[one.length];
    for (int i = 0; i < result.length; i++) {
      result[i] = (byte) (one[i] ^ other[i]);
    }
    return result;
  }

  private IllegalStateException unavailable(GeneralSecurityException cause) {
    return new IllegalStateException("this JVM cannot compute " + saslName(), cause);
  }
}

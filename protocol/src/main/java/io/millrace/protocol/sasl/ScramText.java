package io.millrace.protocol.sasl;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Base64;

/** How names, bytes and random values are written in SCRAM messages (RFC 5802, section 5.1). */
public final class ScramText {
  /** The extension that marks the user name as the id of a delegation token (KIP-48). */
  public static final String TOKEN_EXTENSION = "tokenauth=true";

  private static final int RANDOM_BITS = 130;
  private static final SecureRandom RANDOM = new SecureRandom();

  private ScramText() {}

  /** A new nonce, salt or secret: about 25 letters and digits. */
  public static String random() {
    return new BigInteger(RANDOM_BITS, RANDOM).toString(Character.MAX_RADIX);
  }

  /** A text that looks like one from {@link #random}, made from a hash. */
  public static String likeRandom(byte[] hash) {
    return new BigInteger(1, hash)
        .mod(BigInteger.ONE.shiftLeft(RANDOM_BITS))
        .toString(Character.MAX_RADIX);
  }

  public static String escape(String name) {
    return name.replace("=", "=3D").replace(",", "=2C");
  }

  public static String unescape(String name) {
    return name.replace("=2C", ",").replace("=3D", "=");
  }

  public static String encode(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /**
   * @throws IllegalArgumentException if the text is not Base64
   */
  public static byte[] decode(String text) {
    return Base64.getDecoder().decode(text);
  }

  /** A copy of a message's field. The buffer's position does not change. */
  public static byte[] bytes(ByteBuffer field) {
    byte[] bytes = new byte[field.remaining()];
    field.duplicate().get(bytes);
    return bytes;
  }
}

package io.millrace.protocol.sasl;

import static io.millrace.protocol.sasl.ScramText.decode;
import static io.millrace.protocol.sasl.ScramText.encode;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/**
 * What a broker stores to check a password. Salt and keys are in Base64. They do not reveal the
 * password, but they let an attacker test guesses, so {@link #toString} leaves them out.
 */
public record ScramCredential(
    ScramMechanism mechanism, int iterations, String salt, String storedKey, String serverKey) {
  /** One credential for each mechanism, with new salts. Takes milliseconds. */
  public static List<ScramCredential> allFor(String password) {
    List<ScramCredential> all = new ArrayList<>();
    int iterations = ScramMechanism.MIN_ITERATIONS;
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      byte[] salt = ScramText.random().getBytes(UTF_8);
      all.add(
          derive(
              mechanism, iterations, salt, mechanism.saltedPassword(password, salt, iterations)));
    }
    return List.copyOf(all);
  }

  /** The salted password is enough to log in, so it is not kept. */
  public static ScramCredential derive(
      ScramMechanism mechanism, int iterations, byte[] salt, byte[] saltedPassword) {
    return new ScramCredential(
        mechanism,
        iterations,
        encode(salt),
        encode(mechanism.hash(mechanism.clientKey(saltedPassword))),
        encode(mechanism.hmac(saltedPassword, "Server Key")));
  }

  /** Takes milliseconds. */
  public boolean acceptsPassword(String password) {
    return isClientKey(
        mechanism.clientKey(mechanism.saltedPassword(password, decode(salt), iterations)));
  }

  public boolean acceptsProof(byte[] proof, String authMessage) {
    return proof.length == mechanism.keyBytes()
        && isClientKey(ScramMechanism.xor(proof, mechanism.hmac(decode(storedKey), authMessage)));
  }

  /** What a broker sends to show that it has this credential. */
  public byte[] serverSignature(String authMessage) {
    return mechanism.hmac(decode(serverKey), authMessage);
  }

  private boolean isClientKey(byte[] key) {
    return MessageDigest.isEqual(mechanism.hash(key), decode(storedKey));
  }

  @Override
  public String toString() {
    return mechanism.saslName() + "(iterations=" + iterations + ")";
  }
}

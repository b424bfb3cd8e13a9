package io.millrace.protocol.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.protocol.sasl.ClientLogin.Step;
import java.security.MessageDigest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The client's side of SCRAM (RFC 5802). Immutable. */
final class ScramClient {
  private static final String HEADER = "n,,";
  private static final Pattern CHALLENGE =
      Pattern.compile("r=(?<nonce>[^,]+),s=(?<salt>[^,]+),i=(?<iterations>\\d{1,9})(?:,.*)?");

  private final ScramMechanism mechanism;
  private final String user;
  private final String password;
  private final boolean isToken;

  ScramClient(ScramMechanism mechanism, String user, String password, boolean isToken) {
    this.mechanism = mechanism;
    this.user = user;
    this.password = password;
    this.isToken = isToken;
  }

  Step start(String nonce) {
    String first =
        "n="
            + ScramText.escape(user)
            + ",r="
            + nonce
            + (isToken ? "," + ScramText.TOKEN_EXTENSION : "");
    return new Step(HEADER + first, challenge -> prove(nonce, first, challenge));
  }

  private Step prove(String nonce, String first, String challenge) {
    Matcher parts = CHALLENGE.matcher(challenge);
    if (!parts.matches() || !parts.group("nonce").startsWith(nonce)) {
      throw LoginFailure.refused("the broker's SCRAM challenge is malformed");
    }
    // Too few would help a rogue broker guess the password, and too many would block the client.
    int iterations = Integer.parseInt(parts.group("iterations"));
    if (iterations < ScramMechanism.MIN_ITERATIONS || iterations > ScramMechanism.MAX_ITERATIONS) {
      throw LoginFailure.refused(
          "the broker asks for "
              + iterations
              + " iterations, allowed are "
              + ScramMechanism.MIN_ITERATIONS
              + " to "
              + ScramMechanism.MAX_ITERATIONS);
    }
    byte[] salt = ScramText.decode(parts.group("salt"));
    byte[] salted = mechanism.saltedPassword(password, salt, iterations);
    String last = "c=" + ScramText.encode(HEADER.getBytes(UTF_8)) + ",r=" + parts.group("nonce");
    String signed = first + "," + challenge + "," + last;
    String expected =
        "v="
            + ScramText.encode(
                ScramCredential.derive(mechanism, iterations, salt, salted)
                    .serverSignature(signed));
    return new Step(
        last + ",p=" + ScramText.encode(mechanism.clientProof(salted, signed)),
        answer -> {
          if (!MessageDigest.isEqual(
              answer.split(",", 2)[0].getBytes(UTF_8), expected.getBytes(UTF_8))) {
            throw LoginFailure.refused(
                "the broker did not prove that it has the user's credential. Check its address");
          }
          return null;
        });
  }
}

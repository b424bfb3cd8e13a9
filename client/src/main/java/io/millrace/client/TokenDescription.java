package io.millrace.client;

import java.time.Instant;
import java.util.List;

/**
 * A delegation token (KIP-48): a temporary credential with the permissions of its owner.
 *
 * @param hmac the token's password, in Base64; {@link #toString} leaves it out
 * @param owner the name of a user
 * @param renewers users who may renew and expire it, besides the owner
 * @param expiry when it expires unless it is renewed
 * @param maxExpiry the latest possible expiry
 */
public record TokenDescription(
    String id,
    String hmac,
    String owner,
    List<String> renewers,
    Instant expiry,
    Instant maxExpiry) {
  public TokenDescription {
    renewers = List.copyOf(renewers);
  }

  /** The value of {@code sasl.jaas.config} that logs in with this token, by a SCRAM mechanism. */
  public String jaasConfig() {
    return "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\" tokenauth=\"true\";"
        .formatted(id, hmac);
  }

  @Override
  public String toString() {
    return "TokenDescription[id=" + id + ", owner=" + owner + ", expiry=" + expiry + "]";
  }
}

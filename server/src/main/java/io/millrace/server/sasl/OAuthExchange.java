package io.millrace.server.sasl;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.millrace.concurrent.Clock;
import io.millrace.protocol.sasl.LoginFailure;
import io.millrace.protocol.sasl.ScramText;
import io.millrace.server.config.OAuthConfig;
import java.text.ParseException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * OAUTHBEARER (RFC 7628) with signed JSON Web Tokens. A login is one message, so all connections of
 * a listener share one instance. Blocks while the issuer's keys are fetched. Thread-safe.
 */
final class OAuthExchange implements Exchange {
  private static final Pattern MESSAGE =
      Pattern.compile("[ny],(?:a=(?<actAs>[^,]*+))?,(?<pairs>\\x01.*\\x01)\\x01", Pattern.DOTALL);
  private static final Pattern BEARER = Pattern.compile("\\x01auth=(?i:bearer) ++([^\\x01]++)");
  private static final int FETCH_TIMEOUT_MS = 5_000;
  private static final int MAX_KEY_SET_BYTES = 1 << 20;
  private static final long MIN_FETCH_INTERVAL_MS = 10_000;
  private static final long TOLERATED_OUTAGE_MS = TimeUnit.DAYS.toMillis(1);

  private final OAuthConfig config;
  private final Clock clock;
  private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

  OAuthExchange(OAuthConfig config, Clock clock) {
    this.config = config;
    this.clock = clock;
    JWKSource<SecurityContext> keys =
        JWKSourceBuilder.create(
                config.keySet(),
                new DefaultResourceRetriever(FETCH_TIMEOUT_MS, FETCH_TIMEOUT_MS, MAX_KEY_SET_BYTES))
            .cache(config.refreshMs(), 2L * FETCH_TIMEOUT_MS)
            .refreshAheadCache(false)
            .rateLimited(MIN_FETCH_INTERVAL_MS)
            .outageTolerant(config.refreshMs() + TOLERATED_OUTAGE_MS)
            .build();
    // No HMAC: with it, anyone who can read the keys could sign.
    Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
    algorithms.addAll(JWSAlgorithm.Family.EC);
    processor.setJWSKeySelector(new JWSVerificationKeySelector<>(algorithms, keys));
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT,
            new JOSEObjectType("application/jwt"),
            new JOSEObjectType("at+jwt"),
            new JOSEObjectType("application/at+jwt"),
            null));
    DefaultJWTClaimsVerifier<SecurityContext> claims =
        new DefaultJWTClaimsVerifier<>(
            new HashSet<>(config.audiences()),
            new JWTClaimsSet.Builder().issuer(config.issuer()).build(),
            null,
            null);
    claims.setMaxClockSkew(config.clockSkewSeconds());
    processor.setJWTClaimsSetVerifier(claims);
  }

  @Override
  public Step respond(String message) {
    Matcher parts = MESSAGE.matcher(message);
    Matcher bearer = BEARER.matcher(parts.matches() ? parts.group("pairs") : "");
    if (!bearer.find()) {
      throw LoginFailure.refused("malformed message");
    }
    JWTClaimsSet claims = verify(bearer.group(1));
    if (!(claims.getClaim(config.subjectClaim()) instanceof String user) || user.isBlank()) {
      throw LoginFailure.refused("the token has no claim " + config.subjectClaim());
    }
    if (claims.getExpirationTime() == null) {
      throw LoginFailure.refused("the token has no expiry");
    }
    Exchange.requireSameUser(parts.group("actAs"), ScramText.escape(user));
    long expiryMs = claims.getExpirationTime().toInstant().toEpochMilli();
    if (expiryMs <= clock.wallMillis()) { // accepted only because the clocks may differ
      expiryMs += TimeUnit.SECONDS.toMillis(config.clockSkewSeconds());
    }
    return new Step("", Login.external(user, expiryMs));
  }

  private JWTClaimsSet verify(String token) {
    try {
      return processor.process(SignedJWT.parse(token), null);
    } catch (KeySourceException e) {
      throw LoginFailure.temporary("cannot get the token's key from the issuer: " + e);
    } catch (BadJOSEException | JOSEException e) {
      throw LoginFailure.refused(String.valueOf(e.getMessage()));
    } catch (ParseException e) {
      throw LoginFailure.refused("the token is not a signed JWT");
    }
  }

  @Override
  public @Nullable String claimedUser() {
    return null;
  }

  @Override
  public String refusalNotice() {
    return "{\"status\":\"invalid_token\"}";
  }
}

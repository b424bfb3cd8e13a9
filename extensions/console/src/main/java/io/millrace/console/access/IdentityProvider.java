package io.millrace.console.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.millrace.concurrent.Clock;
import io.millrace.protocol.sasl.LoginFailure;
import io.millrace.server.config.OidcConfig;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The requests of OpenID Connect. They fail with a {@link LoginFailure}, whose reason quotes no
 * token. Any thread.
 */
final class IdentityProvider {
  private final OidcConfig config;
  private final ClientID client;
  private final ProviderHttp http;
  private final Discovery discovery;
  private volatile boolean refusesClient;

  IdentityProvider(OidcConfig config, int nodeId, Clock clock) {
    this.config = config;
    this.client = new ClientID(config.clientId());
    this.http = new ProviderHttp(config.tokens().tls());
    this.discovery = new Discovery(config, http, nodeId, clock);
  }

  /** Where the browser logs in. Fails if the provider is down, so that our page can say so. */
  CompletableFuture<URI> loginUrl(PendingLogin login) {
    Scope scope = Scope.parse("openid " + String.join(" ", config.scopes()));
    return discovery
        .current()
        .thenApply(
            found ->
                new AuthenticationRequest.Builder(
                        ResponseType.CODE, scope, client, config.redirect())
                    .endpointURI(found.metadata().getAuthorizationEndpointURI())
                    .state(login.state())
                    .nonce(login.nonce())
                    .codeChallenge(login.verifier(), CodeChallengeMethod.S256)
                    .build()
                    .toURI());
  }

  /** Blocks. The provider accepts a code only once. */
  OIDCTokens redeem(String code, PendingLogin login) {
    return tokens(
        new AuthorizationCodeGrant(
            new AuthorizationCode(code), config.redirect(), login.verifier()));
  }

  /** Blocks. */
  OIDCTokens refresh(RefreshToken token) {
    return tokens(new RefreshTokenGrant(token));
  }

  /**
   * Checks the signature, issuer, audience and times of an ID token. Blocks.
   *
   * @param nonce null after a refresh
   */
  JWTClaimsSet verify(@Nullable JWT idToken, @Nullable Nonce nonce) {
    if (idToken == null) {
      throw LoginFailure.refused("the provider sent no ID token");
    }
    try {
      discovery.lastKnown().validator().validate(idToken, nonce);
      return idToken.getJWTClaimsSet();
    } catch (BadJOSEException e) {
      throw LoginFailure.refused("the ID token is not valid: " + e.getMessage());
    } catch (java.text.ParseException e) {
      throw LoginFailure.refused("the ID token has malformed claims");
    } catch (JOSEException e) {
      throw LoginFailure.temporary("cannot check the ID token: " + e.getMessage());
    }
  }

  /**
   * Why the latest requests to the provider failed, if they did. Blocks until the first discovery
   * request has ended.
   */
  Optional<String> problem() {
    return discovery.problem().or(() -> Optional.of(clientRefusal()).filter(text -> refusesClient));
  }

  private OIDCTokens tokens(AuthorizationGrant grant) {
    OIDCProviderMetadata metadata = discovery.lastKnown().metadata();
    URI endpoint = metadata.getTokenEndpointURI();
    try {
      HTTPResponse answer = http.send(request(metadata, grant).build().toHTTPRequest());
      TokenResponse response = OIDCTokenResponseParser.parse(answer);
      if (response.indicatesSuccess()) {
        refusesClient = false;
        return response.toSuccessResponse().getTokens().toOIDCTokens();
      }
      String error = response.toErrorResponse().getErrorObject().getCode();
      if (OAuth2Error.INVALID_CLIENT_CODE.equals(error) || answer.getStatusCode() == 401) {
        refusesClient = true;
        throw LoginFailure.temporary(clientRefusal());
      }
      String reason =
          "%s answered with status %s and the error %s"
              .formatted(endpoint, answer.getStatusCode(), error);
      // Only invalid_grant means that the user is refused. After other errors, a retry may work.
      throw OAuth2Error.INVALID_GRANT_CODE.equals(error)
          ? LoginFailure.refused(reason)
          : LoginFailure.temporary(reason);
    } catch (IOException e) {
      throw LoginFailure.temporary("cannot reach " + endpoint + ": " + e);
    } catch (ParseException e) {
      throw LoginFailure.temporary("the answer of " + endpoint + " is not a token response");
    }
  }

  private String clientRefusal() {
    return "the provider refuses the client '%s' with its http.oidc.client.secret"
        .formatted(client);
  }

  private TokenRequest.Builder request(OIDCProviderMetadata metadata, AuthorizationGrant grant) {
    URI endpoint = metadata.getTokenEndpointURI();
    if (config.clientSecret().isEmpty()) {
      return new TokenRequest.Builder(endpoint, client, grant);
    }
    Secret secret = new Secret(config.clientSecret());
    List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
    return new TokenRequest.Builder(
        endpoint,
        methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
            ? new ClientSecretBasic(client, secret)
            : new ClientSecretPost(client, secret),
        grant);
  }
}

package io.millrace.console.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.console.http.HttpException;
import io.millrace.console.http.Remote;
import io.millrace.console.http.Request;
import io.millrace.console.http.Response;
import io.millrace.protocol.sasl.LoginFailure;
import io.millrace.server.NodeContext;
import io.millrace.server.identity.Identity;
import io.millrace.server.sasl.DirectLogins;
import io.millrace.server.sasl.ProvenUser;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the user of a request: by certificate, session cookie or Authorization header. Any thread.
 */
public final class Authentication {
  /** The answer of the session routes. */
  public record SessionState(
      @Nullable String user, boolean loginRequired, List<String> methods, int node) {}

  record Secret(@Nullable String user, @Nullable String password, @Nullable String token) {
    @Override
    public String toString() {
      return "Secret";
    }
  }

  private final NodeContext context;
  private final ClusterAccess cluster;
  private final ListenerRules listener;
  private final SharedSessions sessions;

  public Authentication(NodeContext context, ClusterAccess cluster, ListenerRules listener) {
    this.context = context;
    this.cluster = cluster;
    this.listener = listener;
    this.sessions = new SharedSessions(context, cluster, listener.name());
  }

  /** Whether {@link #withoutSession} has to check a password or a token, which is slow. */
  public boolean hasCredentials(Request request) {
    return listener.usesSasl() && request.header("Authorization") != null;
  }

  /** The user of a request that has no session. */
  public Identity withoutSession(Request request) {
    cluster.node();
    if (!listener.usesSasl()) {
      return listener.identify(request.remote());
    }
    String header = request.header("Authorization");
    if (header == null) {
      throw new HttpException(
          401,
          SessionCookie.of(request).isEmpty()
              ? "Log in first. With curl, add --user NAME."
              : "The session has ended, or the node that began it does not answer. Log in again.");
    }
    return prove(request.remote(), secretOf(header)).at(request.remote().address());
  }

  /**
   * The user of the request's session. Ask this first, because the Authorization header of a
   * browser may be meant for a proxy.
   */
  public CompletableFuture<Optional<Identity>> session(Request request) {
    cluster.node();
    return sessions.find(cookiesOf(request), request.remote().address());
  }

  public CompletableFuture<SessionState> describeAsync(Request request) {
    return session(request)
        .thenApply(
            found ->
                state(
                    (listener.usesSasl() ? found : Optional.of(withoutSession(request)))
                        .filter(user -> !user.isAnonymous())
                        .map(user -> user.principal().name())
                        .orElse(null)));
  }

  public CompletableFuture<Response> logInAsync(Request request) {
    cluster.node();
    if (!listener.usesSasl()) {
      throw new HttpException(409, "This node takes no passwords or tokens.");
    }
    ProvenUser user = prove(request.remote(), request.body(Secret.class));
    List<SessionCookie> earlier = cookiesOf(request);
    SessionCookie next = sessions.begin(user);
    List<String> cookies = new ArrayList<>(List.of(next.set(request)));
    earlier.stream()
        .filter(one -> one.node() != next.node())
        .forEach(one -> cookies.add(one.clear(request)));
    return sessions
        .end(earlier)
        .thenApply(
            ended -> Response.json(200, state(user.principal().name())).withCookies(cookies));
  }

  public CompletableFuture<Response> logOutAsync(Request request) {
    List<SessionCookie> cookies = cookiesOf(request);
    List<String> cleared = cookies.stream().map(one -> one.clear(request)).toList();
    return sessions.end(cookies).thenApply(ended -> Response.empty(204).withCookies(cleared));
  }

  /** The user of a request. Blocks. */
  public Identity require(Request request) {
    return session(request).join().orElseGet(() -> withoutSession(request));
  }

  /** Waits for {@link #describeAsync}. */
  public SessionState describe(Request request) {
    return describeAsync(request).join();
  }

  /** Waits for {@link #logInAsync}. */
  public Response logIn(Request request) {
    return logInAsync(request).join();
  }

  /** Waits for {@link #logOutAsync}. */
  public Response logOut(Request request) {
    return logOutAsync(request).join();
  }

  private List<SessionCookie> cookiesOf(Request request) {
    return listener.usesSasl() ? SessionCookie.of(request) : List.of();
  }

  private SessionState state(@Nullable String user) {
    List<String> methods = new ArrayList<>();
    if (listener.usesSasl()) {
      if (logins().takesPasswords()) {
        methods.add("password");
      }
      if (logins().takesTokens()) {
        methods.add("token");
      }
    } else if (user != null) {
      methods.add("certificate");
    }
    return new SessionState(
        user, listener.usesSasl() || listener.requiresCertificate(), methods, context.nodeId());
  }

  private DirectLogins logins() {
    return context.broker().orElseThrow().logins().direct(listener.name());
  }

  private ProvenUser prove(Remote remote, Secret secret) {
    // On the client listener, each attempt costs a connection.
    if (context.broker().orElseThrow().quotas().connectionDelayMillis(remote.address()) != 0) {
      throw new HttpException(
          429, "This address has exceeded its connection_creation_rate. Try again.");
    }
    try {
      if (secret.token != null) {
        return logins().withToken(remote.address(), secret.token);
      }
      if (secret.user == null || secret.password == null) {
        throw new HttpException(400, "Send user and password, or token.");
      }
      if (!remote.usesTls()
          && !remote.address().isLoopbackAddress()
          && !logins().takesPlainPasswords()) {
        throw new HttpException(
            403, "Passwords from other machines need TLS. Use SASL_SSL, or an SSH tunnel.");
      }
      return logins().withPassword(remote.address(), secret.user, secret.password);
    } catch (LoginFailure failure) {
      throw failure.isTemporary()
          ? new HttpException(
              503, "The node cannot check the login at the moment. Its audit log has the reason.")
          : new HttpException(401, "The user name, password or token is wrong.");
    }
  }

  private static Secret secretOf(String header) {
    String[] parts = header.split(" +", 2);
    if (parts.length == 2 && parts[0].equalsIgnoreCase("Bearer")) {
      return new Secret(null, null, parts[1]);
    }
    HttpException malformed =
        new HttpException(
            401, "Authorization must be Basic with a user and a password, or Bearer with a token.");
    if (parts.length != 2 || !parts[0].equalsIgnoreCase("Basic")) {
      throw malformed;
    }
    try {
      String[] login = new String(Base64.getDecoder().decode(parts[1]), UTF_8).split(":", 2);
      return new Secret(login[0], login.length == 2 ? login[1] : "", null);
    } catch (IllegalArgumentException notBase64) {
      throw malformed;
    }
  }
}

package io.millrace.console.access;

import io.millrace.console.http.Request;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** A browser's proof of its login. The cookie's name tells which node has the session. */
record SessionCookie(int node, String token) {
  private static final String PREFIX = "millrace-session-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "\\d{1,10}");

  /** Each cookie can cost a request to another node. A login removes the earlier ones. */
  private static final int MAX_PER_REQUEST = 8;

  static List<SessionCookie> of(Request request) {
    return ServerCookieDecoder.LAX
        .decodeAll(Objects.requireNonNullElse(request.header("Cookie"), ""))
        .stream()
        .filter(cookie -> NAME.matcher(cookie.name()).matches())
        .limit(MAX_PER_REQUEST)
        .map(
            cookie ->
                new SessionCookie(
                    (int) Long.parseLong(cookie.name().substring(PREFIX.length())), cookie.value()))
        .toList();
  }

  /**
   * Whether the browser uses HTTPS. Behind a proxy that terminates TLS, only the Origin header
   * shows that, so the request must come from a script.
   */
  static boolean isSecure(Request request) {
    return request.remote().usesTls()
        || String.valueOf(request.header("Origin")).startsWith("https:");
  }

  /** The value of Set-Cookie that stores this cookie. */
  String set(boolean secure) {
    return header(secure, token, Sessions.LIFETIME);
  }

  /** The value of Set-Cookie that removes it. */
  String clear(boolean secure) {
    return header(secure, "", Duration.ZERO);
  }

  private String header(boolean secure, String value, Duration lifetime) {
    return "%s%s=%s; Max-Age=%s; Path=/; HttpOnly; SameSite=Strict%s"
        .formatted(PREFIX, node, value, lifetime.toSeconds(), secure ? "; Secure" : "");
  }

  @Override
  public String toString() {
    return PREFIX + node;
  }
}

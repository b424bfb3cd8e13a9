package io.millrace.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A complete answer. */
public record Response(int status, Map<String, String> headers, byte[] body, List<String> cookies) {
  public Response(int status, Map<String, String> headers, byte[] body) {
    this(status, headers, body, List.of());
  }

  public static Response json(int status, Object value) {
    return bytes(status, "application/json", Json.write(value));
  }

  public static Response text(int status, String line) {
    return bytes(status, "text/plain; charset=utf-8", (line + "\n").getBytes(UTF_8));
  }

  public static Response bytes(int status, String contentType, byte[] body) {
    return new Response(status, Map.of("Content-Type", contentType), body);
  }

  public static Response empty(int status) {
    return new Response(status, Map.of(), new byte[0]);
  }

  public Response withHeader(String name, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(name, value);
    return new Response(status, more, body, cookies);
  }

  /** Each value becomes a Set-Cookie header. */
  public Response withCookies(List<String> values) {
    return new Response(status, headers, body, values);
  }

  /** Makes a browser save the body instead of showing it. The name may come from a user. */
  public Response asDownload(String fileName) {
    return withHeader(
        "Content-Disposition",
        "attachment; filename=\"" + fileName.replaceAll("[^A-Za-z0-9._-]", "_") + "\"");
  }
}

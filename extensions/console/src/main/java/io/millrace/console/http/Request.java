package io.millrace.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A complete request. Used by one thread at a time. */
public final class Request {
  private final HttpRequest head;
  private final byte[] body;
  private final Remote remote;
  private final BooleanSupplier connected;
  private final List<String> segments;
  private final Map<String, List<String>> parameters;
  private Map<String, String> placeholders = Map.of();
  private @Nullable Caller caller;

  Request(HttpRequest head, byte[] body, Remote remote, BooleanSupplier connected) {
    this.head = head;
    this.body = body;
    this.remote = remote;
    this.connected = connected;
    // Netty reads each byte as a character, and curl sends UTF-8 without escapes.
    String uri = new String(head.uri().getBytes(StandardCharsets.ISO_8859_1), UTF_8);
    QueryStringDecoder target = QueryStringDecoder.builder().semicolonIsNormalChar(true).build(uri);
    // Split first: a name can contain an escaped slash.
    this.segments =
        Arrays.stream(target.rawPath().split("/", -1))
            .map(raw -> new QueryStringDecoder(raw).path())
            .toList();
    this.parameters = target.parameters();
  }

  /** A request from another part of this node. */
  public static Request local(String method, String target, byte[] body) {
    InetAddress self = InetAddress.getLoopbackAddress();
    return new Request(
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), target),
        body,
        new Remote(self, self, false, null),
        () -> true);
  }

  /** The method; GET for HEAD, whose body the connection drops. */
  public String method() {
    String name = head.method().name();
    return name.equals("HEAD") ? "GET" : name;
  }

  public @Nullable String header(String name) {
    return head.headers().get(name);
  }

  /** The value of a placeholder in the route's pattern. */
  public String path(String name) {
    return Objects.requireNonNull(placeholders.get(name), name);
  }

  public Optional<String> query(String name) {
    return queries(name).stream().findFirst();
  }

  /** Refuses other query parameters, where ignoring a typo would give a wrong result. */
  public void allowOnly(String... names) {
    List<String> known = List.of(names);
    for (String name : parameters.keySet()) {
      if (!known.contains(name)) {
        throw new HttpException(
            400,
            "Unknown parameter '"
                + name
                + "'. "
                + (known.isEmpty()
                    ? "This request takes none."
                    : "The parameters are " + known + "."));
      }
    }
  }

  public List<String> queries(String name) {
    return parameters.getOrDefault(name, List.of());
  }

  public int intQuery(String name, int defaultValue, int min, int max) {
    long value = longQuery(name).orElse(defaultValue);
    if (query(name).isPresent() && (value < min || value > max)) {
      throw new HttpException(400, name + " is " + value + ", must be from " + min + " to " + max);
    }
    return (int) value;
  }

  public OptionalLong longQuery(String name) {
    String text = query(name).orElse(null);
    try {
      return text == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
    } catch (NumberFormatException e) {
      throw new HttpException(400, name + " is '" + text + "', must be a 64-bit integer");
    }
  }

  /** Reads the body as JSON. */
  public <T> T body(Class<T> type) {
    return Json.read(body, type);
  }

  /** Whether the client has closed the connection. */
  public boolean isCancelled() {
    return !connected.getAsBoolean();
  }

  public Remote remote() {
    return remote;
  }

  public Caller caller() {
    return Objects.requireNonNull(caller, "this route has no login");
  }

  /** Called before the handler. */
  public void admit(Caller user) {
    caller = user;
  }

  /**
   * Whether the path fits a pattern like that of a {@link Route}. If so, {@link #path} has its
   * values.
   */
  public boolean matches(String pattern) {
    // Some clients of other servers end a path with a slash.
    int last = segments.size() - 1;
    Map<String, String> values =
        Route.match(
            pattern,
            last > 1 && segments.get(last).isEmpty() ? segments.subList(0, last) : segments);
    if (values != null) {
      matched(values);
    }
    return values != null;
  }

  List<String> segments() {
    return segments;
  }

  void matched(Map<String, String> values) {
    placeholders = values;
  }
}

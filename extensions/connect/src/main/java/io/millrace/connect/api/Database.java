package io.millrace.connect.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A parsed database URL, with the credentials kept separately. */
final class Database {
  private static final Pattern POSTGRES =
      Pattern.compile(
          "(?:jdbc:)?postgres(?:ql)?://(?:(?<user>[^:@/]*)(?::(?<password>[^/]*))?@)?(?<host>\\[[^]]+]|[^:/?@,]+)(?::(?<port>\\d{1,5}))?/(?<name>[^?/@]+)(?:\\?(?<query>.*))?");

  final String host;
  final String port;
  final String name;

  /** "user" and "password", if the URL has them. */
  final Map<String, String> login = new TreeMap<>();

  final Map<String, String> parameters = new TreeMap<>();

  /** Reads PostgreSQL's own form of URL, or that of its JDBC driver. */
  Database(String url) {
    Matcher parts = POSTGRES.matcher(url);
    if (!parts.matches() || Pattern.compile("%(?!\\p{XDigit}{2})").matcher(url).find()) {
      // The message omits the URL, because a password in a malformed URL cannot be redacted.
      throw new IllegalArgumentException(
          "the database URL must look like postgresql://USER@HOST:5432/DATABASE; give the password with --password-file");
    }
    host = parts.group("host");
    port = Objects.requireNonNullElse(parts.group("port"), "5432");
    name = decode(parts.group("name"));
    for (String parameter : Objects.requireNonNullElse(parts.group("query"), "").split("&")) {
      String[] pair = parameter.split("=", 2);
      if (!pair[0].isEmpty()) {
        parameters.put(pair[0], pair.length == 2 ? decode(pair[1]) : "true");
      }
    }
    for (String key : List.of("user", "password")) {
      String inQuery = parameters.remove(key);
      String value = parts.group(key) != null ? decode(parts.group(key)) : inQuery;
      if (value != null) {
        login.put(key, value);
      }
    }
  }

  private static String decode(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  /**
   * The JDBC URL. It defaults to stringtype=unspecified, so that the server converts text to the
   * type of the column.
   */
  String jdbcUrl() {
    Map<String, String> all = new TreeMap<>(parameters);
    all.putIfAbsent("stringtype", "unspecified");
    return "jdbc:postgresql://"
        + host
        + ":"
        + port
        + "/"
        + URLEncoder.encode(name, UTF_8)
        + all.entrySet().stream()
            .map(entry -> entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), UTF_8))
            .collect(Collectors.joining("&", "?", ""));
  }
}

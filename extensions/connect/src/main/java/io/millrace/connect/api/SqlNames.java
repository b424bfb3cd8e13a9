package io.millrace.connect.api;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names as people type them: {@code orders}, {@code sales.Orders} or {@code "a.b"."c d"}. */
public final class SqlNames {
  private static final Pattern PART = Pattern.compile("\"(?:[^\"]|\"\")++\"|[^.]++");
  private static final Pattern LIST_ITEM = Pattern.compile("(?:\"[^\"]*+\"|[^,])++");

  private SqlNames() {}

  public static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** The names in a list with commas, without their quotes. */
  public static List<String> list(String names) {
    return LIST_ITEM.matcher(names).results().map(item -> unquote(item.group().strip())).toList();
  }

  /** A table's name for SQL, with its unquoted parts in lower case. */
  public static String folded(String table) {
    return parts(table)
        .map(part -> isQuoted(part) ? part : quote(part.toLowerCase(Locale.ROOT)))
        .collect(joining("."));
  }

  /** A table's name for SQL, with all letters as they were typed. */
  public static String exact(String table) {
    return parts(table).map(part -> quote(unquote(part))).collect(joining("."));
  }

  /** SCHEMA.TABLE without quotes. */
  public static String id(String table) {
    return (parts(table).count() == 1 ? "public." : "")
        + parts(table).map(SqlNames::unquote).collect(joining("."));
  }

  /**
   * A table's entry in Debezium's table.include.list. A name with quotes matches only itself. Any
   * other is a regular expression that ignores case.
   */
  static String pattern(String table) {
    if (parts(table).noneMatch(SqlNames::isQuoted)) {
      return Presets.withSchema(table).replace("$", "\\$");
    }
    // Debezium splits the list at commas and counts brackets, even between \Q and \E.
    return "(?-i)"
        + Pattern.compile("[\\p{ASCII}&&\\W]")
            .matcher(id(folded(table)))
            .replaceAll(
                found ->
                    found.group().equals(".")
                        ? "\\\\."
                        : "\\\\x%02x".formatted((int) found.group().charAt(0)));
  }

  private static Stream<String> parts(String table) {
    return PART.matcher(table).results().map(MatchResult::group);
  }

  private static boolean isQuoted(String part) {
    return part.length() > 2 && part.startsWith("\"") && part.endsWith("\"");
  }

  private static String unquote(String part) {
    return isQuoted(part) ? part.substring(1, part.length() - 1).replace("\"\"", "\"") : part;
  }
}

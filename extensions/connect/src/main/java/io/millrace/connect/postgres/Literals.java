package io.millrace.connect.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.sql.SQLDataException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a value from a record into the text that PostgreSQL reads for the column's type. Pure. */
final class Literals {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A year that ISO 8601 and PostgreSQL write differently: before 1, or after 9999. */
  private static final Pattern DISTANT_DATE = Pattern.compile("([+-]\\d{4,9}|0000)(-.*)");

  /** Debezium writes an infinite date as one beyond PostgreSQL's last year. */
  private static final int YEAR_MAX = 5_874_897;

  private static final Pattern ARRAY_BOUNDS = Pattern.compile("\\[-?\\d+:");
  static final String UNCHANGED_BYTES =
      Base64.getEncoder().encodeToString(Change.UNCHANGED.getBytes(UTF_8));
  private static final Set<String> UNCHANGED_FORMS =
      Set.of(
          Change.UNCHANGED,
          "[\"" + Change.UNCHANGED + "\"]",
          "{\"%1$s\":\"%1$s\"}".formatted(Change.UNCHANGED));

  private Literals() {}

  /** Whether the value is {@link Change#UNCHANGED} in the encoding of the column's type. */
  static boolean isUnchanged(Column column, @Nullable String value) {
    return value != null
        && (UNCHANGED_FORMS.contains(value)
            || (column.baseType().equals("bytea") && value.equals(UNCHANGED_BYTES)));
  }

  static @Nullable String of(Column column, @Nullable String value, boolean isEncoded)
      throws SQLDataException {
    try {
      if (value == null) {
        return null;
      }
      if (column.isArray()) {
        return value.startsWith("[") && !ARRAY_BOUNDS.matcher(value).lookingAt()
            ? array(column, value, isEncoded)
            : value;
      }
      return isEncoded ? decode(column, value) : value;
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new SQLDataException(
          "the value of " + column.name() + " is not a valid " + column.type(), "22000", e);
    }
  }

  private static String array(Column column, String json, boolean isEncoded) throws IOException {
    try (JsonParser parser = JSON.createParser(json)) {
      parser.nextToken();
      return elements(column, parser, isEncoded);
    }
  }

  private static String elements(Column column, JsonParser parser, boolean isEncoded)
      throws IOException {
    StringJoiner elements = new StringJoiner(column.baseType().equals("box") ? ";" : ",", "{", "}");
    for (JsonToken token; (token = parser.nextToken()) != JsonToken.END_ARRAY; ) {
      elements.add(
          switch (token) {
            case VALUE_NULL -> "NULL";
            case START_ARRAY -> elements(column, parser, isEncoded);
            case START_OBJECT -> quote(parser.readValueAsTree().toString());
            default -> quote(isEncoded ? decode(column, parser.getText()) : parser.getText());
          });
    }
    return elements.toString();
  }

  private static String decode(Column column, String value) throws IOException {
    if (column.isArray() && value.startsWith("{") && !column.baseType().equals("hstore")) {
      return value; // an element that is an array itself, through a domain
    }
    return switch (column.baseType()) {
      case "bytea" ->
          value.startsWith("\\x")
              ? value
              : "\\x" + HexFormat.of().formatHex(Base64.getDecoder().decode(value));
      case "numeric" -> value.replace("POSITIVE_", "").replace("NEGATIVE_", "-");
      case "date", "timestamp", "timestamptz" -> date(value);
      case "interval" -> value.matches("-?\\d+") ? value + " microseconds" : value;
      case "bit" -> column.isArray() ? value : bits(value, column.modifier());
      case "point", "line", "circle", "lseg", "box", "path" ->
          value.startsWith("{\"") ? shape(column.baseType(), JSON.readTree(value)) : value;
      case "hstore" -> value.startsWith("{") ? hstore(JSON.readTree(value)) : value;
      default -> value;
    };
  }

  private static String date(String value) {
    Matcher date = DISTANT_DATE.matcher(value);
    if (!date.matches()) {
      return value;
    }
    int year = Integer.parseInt(date.group(1));
    if (Math.abs(year) > YEAR_MAX) {
      return year > 0 ? "infinity" : "-infinity";
    }
    return year > 0
        ? year + date.group(2)
        : String.format(Locale.ROOT, "%04d%s BC", 1 - year, date.group(2));
  }

  /** One bit is a boolean, and up to 128 are a little-endian number in Base64. */
  private static String bits(String value, int length) {
    if (value.length() == length && value.matches("[01]++")) {
      return value;
    }
    if (length == 1) {
      return value.equals("true") ? "1" : "0";
    }
    BitSet bits = BitSet.valueOf(Base64.getDecoder().decode(value));
    return IntStream.range(0, length)
        .mapToObj(i -> bits.get(length - 1 - i) ? "1" : "0")
        .collect(joining());
  }

  private static String shape(String type, JsonNode shape) {
    return switch (type) {
      case "point" -> "(" + numbers(shape, "x", "y") + ")";
      case "line" -> "{" + numbers(shape, "a", "b", "c") + "}";
      case "circle" ->
          "<" + shape("point", shape.path("center")) + "," + numbers(shape, "radius") + ">";
      case "box" -> points(shape).get(0) + "," + points(shape).get(2);
      default ->
          shape.at("/extensions/closed").asBoolean()
              ? "(" + String.join(",", points(shape)) + ")"
              : points(shape).toString();
    };
  }

  private static String numbers(JsonNode object, String... fields) {
    return Stream.of(fields).map(field -> object.path(field).asText()).collect(joining(","));
  }

  /** The points of a line or a ring in well-known binary, whose header is shorter than a point. */
  private static List<String> points(JsonNode shape) {
    ByteBuffer wkb =
        ByteBuffer.wrap(Base64.getDecoder().decode(shape.path("wkb").asText()))
            .order(ByteOrder.LITTLE_ENDIAN);
    wkb.position(wkb.limit() % (2 * Double.BYTES));
    List<String> points = new ArrayList<>();
    while (wkb.hasRemaining()) {
      points.add("(" + wkb.getDouble() + "," + wkb.getDouble() + ")");
    }
    return points;
  }

  private static String hstore(JsonNode object) {
    return object
        .propertyStream()
        .map(
            pair ->
                quote(pair.getKey())
                    + "=>"
                    + (pair.getValue().isNull() ? "NULL" : quote(pair.getValue().asText())))
        .collect(joining(","));
  }

  private static String quote(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
